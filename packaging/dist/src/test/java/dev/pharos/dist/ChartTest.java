package dev.pharos.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs what the chart renders, in the order in which Helm and Kubernetes would. */
@Timeout(600)
class ChartTest {
    private static final String SNAPSHOTS = "--set=snapshots.enabled=true,snapshots.keep=1";

    @TempDir
    private Path folder;

    @BeforeEach
    void needsHelm() throws IOException, InterruptedException {
        Prerequisites.program("helm");
    }

    @Test
    void the_chart_is_valid_and_has_the_version_of_the_build() throws IOException, InterruptedException {
        Packages.run("helm", "lint", "--strict", "chart");
        Packages.run("helm", "lint", "--strict", "chart", "--values=chart/values-bitnami.yaml");
        assertThat(Packages.run("helm", "template", "chart", "--set-json=env.PHAROS_QUOTA_BACKEND_BYTES=8000000000"))
                .contains("image: \"pharos:" + Packages.VERSION + "\"", "\"8000000000\"", "kind: PodDisruptionBudget");
        assertThat(Packages.run("helm", "template", "chart", "--no-hooks"))
                .as("what stays after the installation")
                .doesNotContain("STATE: new");
        assertThat(Packages.run("helm", "template", "chart", "--set=clusterState=new"))
                .as("for tools that keep only one hook of each name")
                .containsOnlyOnce("STATE: new")
                .containsOnlyOnce("hook: pre-install")
                .doesNotContain("post-install");

        assertThatThrownBy(() -> Packages.run(
                        "helm",
                        "template",
                        "chart",
                        "--set=clusterState=existing,restore.id=a",
                        "--set=restore.fromContinuousBackup=true,continuousBackup.enabled=true,"
                                + "continuousBackup.to=s3://a,"
                                + "continuousBackup.existingSecret=b,continuousBackup.encryptionSecret=c"))
                .hasMessageContaining("a restore needs Helm's hooks");
    }

    @Test
    void the_values_replace_or_remove_a_variable_that_the_chart_sets() throws IOException, InterruptedException {
        String values = "--set=env.PHAROS_ADVERTISE_CLIENT_URLS=https://lb.example:2379,env.PHAROS_AUDIT_LOG=null";
        assertThat(Packages.run("helm", "template", "chart", "--show-only=templates/statefulset.yaml", values))
                .containsOnlyOnce("PHAROS_ADVERTISE_CLIENT_URLS")
                .contains("https://lb.example:2379", "PHAROS_INITIAL_ADVERTISE_PEER_URLS")
                .doesNotContain("PHAROS_AUDIT_LOG");
    }

    @Test
    void the_peer_port_is_protected_unless_the_values_say_otherwise() throws IOException, InterruptedException {
        assertThat(Packages.run("helm", "template", "chart"))
                .contains("PHAROS_PEER_CLIENT_CERT_AUTH")
                .doesNotContain("COMPACTION");
        assertThat(Packages.run("helm", "template", "chart", "--set=tls.insecurePeers=true"))
                .containsSubsequence("kind: NetworkPolicy", "[{port: 2380}]", "from:", "podSelector:");
        assertThat(Packages.run("helm", "template", "chart", "--set=networkPolicy.enabled=false"))
                .doesNotContain("kind: NetworkPolicy");
    }

    @Test
    void only_the_own_namespace_reaches_the_client_port_unless_the_values_name_others()
            throws IOException, InterruptedException {
        assertThat(Packages.run("helm", "template", "chart"))
                .containsSubsequence("{port: 2381}]", "from:", "- podSelector: {}", "[{port: 2380}]");
        String others = "--set=networkPolicy.clientsFrom[0].ipBlock.cidr=10.0.0.0/8";
        assertThat(Packages.run("helm", "template", "chart", others))
                .containsSubsequence("{port: 2381}]", "- podSelector: {}", "cidr: 10.0.0.0/8", "[{port: 2380}]");
    }

    @Test
    void monitoring_brings_the_rules_and_the_dashboards() throws IOException, InterruptedException {
        String values = "--set=monitoring.enabled=true,monitoring.docsUrl=https://wiki,monitoring.labels.team=a";
        assertThat(Packages.run("helm", "template", "chart", values))
                .contains("kind: PodMonitor", "team: a", "{{ $labels.instance }} has no leader", "pharos-cluster.json:")
                .contains("https://wiki/operate/monitoring.md#pharosnoleader");
        assertThat(Packages.run("helm", "template", "chart")).doesNotContain("monitoring.coreos.com");
    }

    @Test
    void no_job_passes_the_password_as_an_argument() throws IOException, InterruptedException {
        assertThat(Packages.run("helm", "template", "chart", SNAPSHOTS)).doesNotContain("password=");
    }

    private static void createCertificate(PodRunner pods) throws IOException, InterruptedException {
        // Here, the connections of all pods come from 127.0.0.1.
        String command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=member"
                + " -addext 'subjectAltName=DNS:*.pharos-headless.test.svc.cluster.local,IP:127.0.0.1'"
                + " -keyout tls.key -out tls.crt"
                + " && cp tls.crt ca.crt && chown 1001 *";
        Packages.run(new ProcessBuilder("sh", "-c", command)
                .directory(pods.volume("tls").toFile()));
    }

    @Test
    void a_cluster_with_given_secrets_grows_without_a_login_and_a_rollback_shrinks_it() throws Exception {
        Packages.requireNamespaces();
        String given = "--set=auth.existingSecret=root,tls.clientSecret=tls,tls.peerSecret=tls,tls.clientCertAuth=true,"
                + "env.PHAROS_DISCOVERY_USER=nobody";
        try (PodRunner pods = new PodRunner(folder, "pharos")) {
            createCertificate(pods);
            Files.writeString(pods.volume("root").resolve("password"), PodRunner.PASSWORD + "\n");
            pods.render(given, "--set=replicaCount=1");
            pods.start(0);
            pods.runJob("-await-cluster");

            pods.render(given, "--is-upgrade");
            pods.runJob("-pre-upgrade");
            pods.start(1);
            pods.start(2);
            pods.awaitReady(1);
            pods.awaitReady(2);
            assertThat(pods.exec(2, "etcdctl member list").lines()).hasSize(3).allMatch(line -> line.endsWith("false"));

            pods.render(given, "--set=clusterState=new");
            assertThatThrownBy(() -> pods.runJob("-pre-upgrade")).hasMessageContaining("set clusterState=existing");

            pods.render(given, "--set=replicaCount=1");
            pods.runJob("-pre-rollback");
            pods.kill(1);
            pods.kill(2);
            pods.exec(0, "etcdctl put key value");
        }
    }

    private static void install(PodRunner pods) throws IOException, InterruptedException {
        for (int pod = 0; pod < 3; pod++) {
            pods.start(pod);
        }
        pods.runJob("-await-cluster");
    }

    @Test
    void the_default_cluster_is_secure_refuses_a_risky_upgrade_and_is_restored_in_one_step() throws Exception {
        Packages.requireNamespaces();
        try (PodRunner pods = new PodRunner(folder, "pharos")) {
            pods.render(SNAPSHOTS);
            install(pods);
            assertThat(pods.exec(0, "ETCDCTL_USER= etcdctl user add early:x || true"))
                    .contains("user name is empty");
            assertThat(pods.exec(0, "pharos apps add orders --out /tmp/orders; cat /tmp/orders"))
                    .contains(pods.host(2), "BEGIN CERTIFICATE");
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(pods.exec(0, "pharos doctor --production || true")
                                    .lines())
                            // The latencies depend on the machine that runs the test.
                            .filteredOn(
                                    line -> line.matches("(WARNING|CRITICAL).*") && !line.matches(".* \\d+ ms\\b.*"))
                            .containsExactly("WARNING   No continuous backup is running"));
            pods.exec(0, "etcdctl put key kept");
            Path old = Files.createFile(pods.volume("pharos-snapshots").resolve("pharos-20000101T000000Z.db"));
            pods.runJob("-snapshot");
            assertThat(old).doesNotExist();
            pods.exec(0, "etcdctl put key overwritten");

            pods.render(SNAPSHOTS, "--is-upgrade");
            pods.kill(2);
            assertThatThrownBy(() -> pods.runJob("-pre-upgrade"))
                    .hasMessageFindingMatch("pharos-2 is down.*member remove \\p{XDigit}+");
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(pods.exec(0, "pharos doctor --quick || true"))
                            .contains("pharos cluster remove"));
            String advice = pods.exec(0, "pharos doctor --quick || true")
                    .replaceAll("(?s).*(pharos cluster remove \\p{XDigit}+).*", "$1");
            pods.exec(0, advice + " --yes");
            assertThat(pods.exec(0, "etcdctl member list").lines()).hasSize(2);
            Files.move(pods.volume("data-pharos-2"), folder.resolve("lost"));
            pods.start(2);
            pods.awaitReady(2);
            pods.runJob("-pre-upgrade");

            IntStream.range(0, 3).forEach(pods::kill);
            pods.render("--set=restore.id=first,restore.leaseWait=0s,restore.claim=pharos-snapshots,restore.file="
                    + pods.volume("pharos-snapshots").toFile().list()[0]);
            pods.runJob("-restore");
            assertThat(pods.volume("data-pharos-0").resolve("data.before-first"))
                    .as("an installation that ends here leaves the old cluster intact")
                    .doesNotExist();
            install(pods);
            assertThat(pods.exec(2, "etcdctl get key --print-value-only")).isEqualTo("kept");
            assertThat(pods.exec(0, "etcdctl get key --write-out=json")).containsPattern("\"revision\":[0-9]{16}");
            assertThat(pods.volume("data-pharos-1").resolve("data.before-first/member"))
                    .exists();
            pods.runJob("-restore");
            assertThat(pods.volume("data-pharos-0").resolve("data.staged-first"))
                    .doesNotExist();
            pods.render("--set=restore.id=first,restore.claim=pharos-snapshots,restore.file=another.db");
            assertThatThrownBy(() -> pods.runJob("-restore"))
                    .hasMessageContaining("restore first has already been done");
        }
    }

    /** Starts etcd with the names, URLs, folder and tokens that Bitnami's chart gives it. */
    private static void startEtcd(PodRunner pods, int pod) throws IOException {
        String cluster = IntStream.range(0, 3)
                .mapToObj(each -> "etcd-" + each + "=http://" + pods.host(each) + ":2380")
                .collect(Collectors.joining(","));
        pods.adopt(
                pod,
                new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "--pid",
                        "--kill-child",
                        "sh",
                        "-c",
                        "mount --bind $0 /etc/hosts && exec \"$@\"",
                        pods.hosts().toString(),
                        EtcdProcess.program().toString(),
                        "--name=etcd-" + pod,
                        "--data-dir=" + pods.volume("data-etcd-" + pod).resolve("data"),
                        "--listen-client-urls=http://" + pods.address(pod) + ":2379",
                        "--listen-peer-urls=http://" + pods.address(pod) + ":2380",
                        "--advertise-client-urls=http://" + pods.host(pod)
                                + ":2379,http://etcd.test.svc.cluster.local:2379",
                        "--initial-advertise-peer-urls=http://" + pods.host(pod) + ":2380",
                        "--auth-token=jwt,sign-method=RS256,priv-key="
                                + pods.volume("jwt").resolve("key.pem"),
                        "--initial-cluster=" + cluster));
    }

    @Test
    void a_rolling_update_replaces_the_etcd_members_of_a_bitnami_release() throws Exception {
        Packages.requireNamespaces();
        EtcdProcess.requireInstalled();
        try (PodRunner pods = new PodRunner(folder, "etcd")) {
            Packages.run(
                    "openssl",
                    "genrsa",
                    "-traditional",
                    "-out",
                    pods.volume("jwt").resolve("key.pem").toString());
            for (int pod = 0; pod < 3; pod++) {
                startEtcd(pods, pod);
            }
            String first = "--endpoints=" + pods.host(0) + ":2379";
            pods.etcdctl(first, "--command-timeout=2m", "--dial-timeout=2m", "put", "from-etcd", "x");
            pods.etcdctl(first, "user", "add", "root:" + PodRunner.PASSWORD);
            pods.etcdctl(first, "auth", "enable");
            String root = "--user=root:" + PodRunner.PASSWORD;
            pods.render("--is-upgrade", "--values=chart/values-bitnami.yaml", "--set=auth.existingSecret=root");
            Files.writeString(pods.volume("root").resolve("etcd-root-password"), PodRunner.PASSWORD);
            pods.runJob("-pre-upgrade");

            for (int pod = 2; pod >= 0; pod--) {
                pods.kill(pod);
                pods.start(pod);
                pods.awaitReady(pod);
                pods.etcdctl(first, root, "--command-timeout=2m", "put", "from-" + pod, "x");
            }

            assertThat(pods.etcdctl(first, root, "get", "--prefix", "from", "--keys-only")
                            .split("\n+", -1))
                    .containsExactly("from-0", "from-1", "from-2", "from-etcd");
            assertThat(pods.etcdctl(first, root, "member", "list").lines()).hasSize(3);
            assertThat(pods.volume("data-etcd-0").resolve("data/member/snap/db"))
                    .exists();
        }
    }
}
