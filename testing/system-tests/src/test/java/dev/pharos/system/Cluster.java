package dev.pharos.system;

import static java.util.stream.Collectors.joining;

import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.InternalClients;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.tls.TestCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Three members that were started with {@code bin/pharos}. */
final class Cluster implements AutoCloseable {
    private static final int HTTP_TIMEOUT_MILLIS = 10_000;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Path directory;
    private final List<Member> members = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();

    record Member(Node node, String clientUrl, String metricsUrl, Optional<SSLSocketFactory> tls, Path dataDir) {
        /** Returns the value of a metric without labels, or 0 if the member does not respond. */
        double metric(String name) {
            return get("/metrics")
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .sum();
        }

        private String get(String path) {
            try {
                URLConnection connection = URI.create(metricsUrl + path).toURL().openConnection();
                tls.ifPresent(sockets -> ((HttpsURLConnection) connection).setSSLSocketFactory(sockets));
                connection.setReadTimeout(HTTP_TIMEOUT_MILLIS);
                try (InputStream body = connection.getInputStream()) {
                    return new String(body.readAllBytes(), StandardCharsets.UTF_8);
                }
            } catch (IOException unavailable) {
                return "";
            }
        }
    }

    /**
     * How the members are started.
     *
     * @param tree the source tree whose launcher starts them
     * @param dataDirs the parent of their data directories
     * @param environment returns further variables for the member with the given name
     */
    record Options(
            Path tree,
            Path dataDirs,
            String flags,
            Optional<TestCertificate> certificate,
            Function<String, Map<String, String>> environment) {
        static Options plain(Path tree, Path dataDirs, String flags) {
            return new Options(tree, dataDirs, flags, Optional.empty(), name -> Map.of());
        }
    }

    private Cluster(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        environment.put("ETCDCTL_COMMAND_TIMEOUT", "30s");
        // The first start of a build creates its class archive, which must not count against a timeout.
        run("pharos --version");
    }

    /** Starts the members that {@code pharos init} creates, without waiting for them. Tools log in as root. */
    static Cluster init(Path directory, Map<String, String> memberEnvironment)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(directory);
        int port = FreePort.consecutive(6);
        cluster.run("pharos init --out prod m1=127.0.0.1:%d m2=127.0.0.1:%d m3=127.0.0.1:%d"
                .formatted(port, port + 2, port + 4));
        cluster.environment.put(
                "PHAROS_CREDENTIALS",
                directory.resolve("prod/admin.credentials").toString());
        cluster.environment.put("PHAROS_CACHE_DIR", directory.resolve("cache").toString());
        Optional<SSLSocketFactory> tls = ConnectionFlags.of(Map.of(), cluster.environment)
                .tls()
                .map(options -> InternalClients.toClientTls(options).loadForSockets());
        for (String name : List.of("m1", "m2", "m3")) {
            String url = "https://127.0.0.1:" + (port + 2 * cluster.members.size());
            List<String> command = Node.launcher(Node.CURRENT, "pharos --config-file prod/" + name + "/pharos.yml");
            cluster.members.add(new Member(
                    new Node(name, directory, command, memberEnvironment),
                    url,
                    url,
                    tls,
                    directory.resolve("prod/" + name + "/data")));
        }
        return cluster;
    }

    /** Starts the members without waiting for them. Their logs are written to the directory. */
    Cluster(Path directory, Options options) throws IOException, InterruptedException {
        this(directory);
        String host = options.certificate.isPresent() ? "https://127.0.0.1:" : "http://127.0.0.1:";
        List<String> peers =
                Stream.generate(() -> host + FreePort.next()).limit(3).toList();
        String tls = options.certificate
                .map(files -> """
                        --cert-file=%1$s --key-file=%2$s
                        --peer-cert-file=%1$s --peer-key-file=%2$s --peer-trusted-ca-file=%1$s
                        """.formatted(files.file(), files.key()))
                .orElse("");
        String initialCluster = "m1=%s,m2=%s,m3=%s".formatted(peers.toArray());
        for (String peer : peers) {
            String name = "m" + (members.size() + 1);
            String clients = host + FreePort.next();
            int metrics = FreePort.next();
            Path data = options.dataDirs.resolve(name);
            String line = """
                    pharos --name=%s --data-dir=%s --listen-client-urls=%3$s --advertise-client-urls=%3$s
                    --listen-peer-urls=%4$s --initial-advertise-peer-urls=%4$s --initial-cluster=%5$s
                    --listen-metrics-urls=http://127.0.0.1:%6$d
                    """.formatted(name, data, clients, peer, initialCluster, metrics);
            List<String> command = Node.launcher(options.tree, line + tls + options.flags);
            members.add(new Member(
                    new Node(name, directory, command, options.environment.apply(name)),
                    clients,
                    "http://127.0.0.1:" + metrics,
                    Optional.empty(),
                    data));
        }
        environment.put(
                "ETCDCTL_ENDPOINTS", members.stream().map(Member::clientUrl).collect(joining(",")));
        options.certificate.ifPresent(
                files -> environment.put("ETCDCTL_CACERT", files.file().toString()));
    }

    List<Member> members() {
        return members;
    }

    /** Returns the variables with which a tool or an application connects to the cluster. */
    Map<String, String> environment() {
        return Map.copyOf(environment);
    }

    /** Runs {@code pharos apps add}, and returns the variables with which the application connects. */
    Map<String, String> addApplication(String name, String flags) throws IOException, InterruptedException {
        run("pharos apps add %1$s --out %1$s.credentials %2$s".formatted(name, flags));
        return Map.of(
                "PHAROS_CREDENTIALS",
                directory.resolve(name + ".credentials").toString(),
                "PHAROS_CACHE_DIR",
                directory.resolve("cache").toString());
    }

    /** Sets the user of the tools and applications that are started from now on, as {@code NAME:PASSWORD}. */
    void logInAs(String user) {
        environment.put("ETCDCTL_USER", user);
    }

    /** Waits until every member serves linearizable reads. */
    void awaitServing() {
        for (Member member : members) {
            Await.until(member.node.name() + " serves", () -> {
                member.node.requireRunning();
                Pause.millis(POLL_INTERVAL.toMillis());
                return member.get("/readyz").startsWith("ok");
            });
        }
    }

    Member leader() {
        List<Member> leaders = new ArrayList<>();
        Await.until(
                "there is a leader",
                () -> leaders.addAll(members.stream()
                        .filter(member -> member.metric("etcd_server_is_leader") == 1)
                        .toList()));
        return leaders.get(0);
    }

    /** Starts a launcher of the current build, connected to this cluster. */
    Node start(String name, String line) throws IOException {
        return new Node(name, directory, Node.launcher(Node.CURRENT, line), environment);
    }

    /** Runs a tool, requires that it succeeds, and returns its output. */
    String run(String line) throws IOException, InterruptedException {
        try (Node tool = start("tool-" + System.nanoTime(), line)) {
            return tool.finish();
        }
    }

    @Override
    public void close() {
        members.forEach(member -> member.node.close());
    }
}
