package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other people's clients run unchanged. The service web has one instance of each origin, all at one web server. */
@Timeout(240)
@Tag("nightly")
final class ConsulAndEurekaClientsTest {
    private static final ApiClient CONSUL = ApiClient.consul();
    private static final ApiClient EUREKA = ApiClient.eureka();

    private static LocalCluster cluster;
    private static AgentLifecycle running;
    private static HttpServer web;

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path folder;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        web = HttpServer.create(TestAgent.loopback(0), 0);
        web.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        web.start();
        int port = web.getAddress().getPort();
        cluster = LocalCluster.start(data.resolve("server"));
        running = TestAgent.in(data).start(cluster.endpoint(), CONSUL.flag(), EUREKA.flag());
        try (Client client = Client.connect(cluster.endpoint())) {
            client.kv().put("discovery/web/instances/own", "{host:'127.0.0.1',ports:{http:%d}}".formatted(port));
        }
        await(() -> CONSUL.put("agent/service/register", "{'Name':'web','ID':'consul','Port':%d}".formatted(port)));
        EUREKA.must(
                "POST",
                "apps/WEB",
                ApiClient.eurekaInstance("web", "eureka", "127.0.0.1", ",'leaseInfo':{'durationInSecs':3600}")
                        .replace(":80", ":" + port));
    }

    @AfterAll
    static void stop() {
        running.close();
        cluster.close();
        web.stop(0);
    }

    @AfterEach
    void stopPrograms() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    private Process launch(String program, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(Stream.of(Prerequisites.program(program).toString()), Stream.of(arguments))
                                .toList())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile());
        builder.environment().put("CONSUL_HTTP_ADDR", CONSUL.address());
        processes.add(builder.start());
        return processes.get(processes.size() - 1);
    }

    private String run(String program, String... arguments) throws Exception {
        int status = launch(program, arguments).waitFor();
        String output = Files.readString(folder.resolve("log"));
        assertThat(status).as(output).isZero();
        return output;
    }

    private String consul(String words) throws Exception {
        return run("consul", words.split(" "));
    }

    @Test
    void consuls_command_line() throws Exception {
        consul("services register -name=cli -port=1 -tag=t -meta=a=b");
        assertThat(consul("catalog services -tags")).contains("web").containsPattern("cli +t");
        assertThat(consul("catalog nodes -service=cli") + consul("members")).contains("box", "dc1", "alive");
        consul("maint -enable -service=cli -reason=paint");
        assertThat(consul("maint") + consul("watch -type=checks -state=critical"))
                .contains("paint", "_service_maintenance:cli");
        consul("services deregister -id=cli");
        consul("kv put -flags=7 cli/a 1");
        Files.writeString(folder.resolve("export"), consul("kv export cli"));
        consul("kv delete -recurse cli");
        consul("kv import @export");
        assertThat(consul("kv get -detailed cli/a")).containsPattern("Flags +7");
        assertThat(launch("consul", "lock", "cli/lock", "true").waitFor()).isNotZero();
        assertThat(folder.resolve("log")).content().contains("etcdctl lock");
    }

    @Test
    void prometheus_with_both_kinds_of_discovery() throws Exception {
        ApiClient prometheus = new ApiClient(FreePort.next(), "/api/v1/", CONSUL.headers());
        Files.writeString(folder.resolve("prometheus.yml"), """
                scrape_configs:
                  - job_name: consul
                    consul_sd_configs: [{server: '%s', services: [web]}]
                    relabel_configs: [{source_labels: [__meta_consul_service_id], target_label: id}]
                  - {job_name: eureka, eureka_sd_configs: [{server: 'http://%s/eureka'}]}
                """.formatted(CONSUL.address(), EUREKA.address()));
        launch(
                "prometheus",
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=data",
                "--web.listen-address=" + prometheus.address());
        await(() -> {
            ApiClient.Answer targets = prometheus.get("targets");
            assertThat(targets.at("data.activeTargets.labels.id")).containsExactlyInAnyOrder("own", "consul", "eureka");
            assertThat(targets.at("data.activeTargets.discoveredLabels.__meta_eureka_app_instance_id"))
                    .contains("own", "box:consul", "eureka");
        });
    }

    @Test
    void traefik_follows_a_route_in_a_tag() throws Exception {
        ApiClient traefik = new ApiClient(FreePort.next(), "/", CONSUL.headers());
        launch(
                "traefik",
                "--entrypoints.web.address=" + traefik.address(),
                "--global.checknewversion=false",
                "--providers.consulcatalog.watch",
                "--providers.consulcatalog.exposedbydefault=false",
                "--providers.consulcatalog.endpoint.address=" + CONSUL.address());
        await(() -> assertThat(traefik.get("shop").status()).isEqualTo(404));
        CONSUL.put(
                "agent/service/register",
                ("{'Name':'shop','Port':%d,'Tags':['traefik.enable=true',"
                                + "'traefik.http.routers.shop.rule=Path(`/shop`)']}")
                        .formatted(web.getAddress().getPort()));
        await(() -> assertThat(traefik.get("shop").status()).isEqualTo(204));
        CONSUL.put("agent/service/maintenance/shop?enable=true", "");
        await(() -> assertThat(traefik.get("shop").status()).isEqualTo(404));
        assertThat(folder.resolve("log")).content().doesNotContain("ERR");
    }

    @Test
    void consul_template_follows_services_and_keys() throws Exception {
        Files.writeString(folder.resolve("in"), """
                {{range service "web"}}{{.ID}} {{end}}{{range nodes}}{{.Node}} {{end}}
                {{range services}}{{.Name}} {{end}}
                {{with node}}{{.Node.Node}}{{end}} {{datacenters}} \
                {{keyOrDefault "t/a" "none"}} [{{range tree "t"}}{{.Value}}{{end}}]""");
        launch("consul-template", "-template=in:out");
        Path out = folder.resolve("out");
        await(() -> assertThat(out).content().contains("own", "consul", "eureka", "web", "box [dc1] none []"));
        CONSUL.put("kv/t/a", "1");
        await(() -> assertThat(out).content().endsWith("1 [1]"));
        CONSUL.must("DELETE", "kv/t/a", "");
        await(() -> assertThat(out).content().endsWith("none []"));
    }

    @Test
    void pythons_client_of_eureka() throws Exception {
        requirePython("py_eureka_client");
        assertThat(run("python3", "-c", """
                import py_eureka_client.eureka_client as eureka, sys
                client = eureka.init(eureka_server=sys.argv[1], app_name="snake",
                                     instance_host="127.0.0.1", instance_port=1)
                print([each.instanceId for each in client.applications.get_application("WEB").up_instances])
                print(client.applications.get_application("SNAKE").up_instances[0].port.port)
                eureka.stop()
                """, "http://" + EUREKA.address() + "/eureka"))
                .contains("own", "box:consul", "eureka'", "\n1\n");
        assertThat(EUREKA.get("apps/SNAKE").status()).isEqualTo(404);
    }

    private static void requirePython(String module) throws Exception {
        Prerequisites.require(
                TestAgent.run(Prerequisites.program("python3").toString(), "-c", "import " + module)
                        .isEmpty(),
                "the Python module " + module);
    }

    /** Each registers itself, prints the instances, and prints them again when a second one has come. */
    @ParameterizedTest
    @CsvSource({"python, orders.py, python3", "js, orders.mjs, node", "go, orders.go, go"})
    void the_examples_of_the_documentation_work(String language, String file, String program) throws Exception {
        String page = Files.readString(Path.of("../docs/use/other-languages.md"));
        Files.writeString(
                folder.resolve(file), page.split("```" + language + "\n", -1)[1].split("```", -1)[0]);
        if (language.equals("python")) {
            requirePython("consul");
        } else if (language.equals("go")) {
            run(program, "mod", "init", "orders");
            run(program, "get", "github.com/hashicorp/consul/api@v1.34.5");
            run(program, "build");
        }
        launch(language.equals("go") ? "env" : program, language.equals("go") ? "./orders" : file);
        await(() -> assertThat(folder.resolve("log")).content().contains("127.0.0.1:8080"));
        CONSUL.put("agent/service/register", "{'Name':'orders','ID':'second','Address':'10.0.0.2','Port':1}");
        await(() -> assertThat(folder.resolve("log")).content().contains("10.0.0.2:1"));
        CONSUL.put("agent/service/deregister/second", "");
        CONSUL.put("agent/service/deregister/orders-8080", "");
    }
}
