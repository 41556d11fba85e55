package dev.pharos.cli.launch;

import static dev.pharos.cli.Advice.commandIn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.client.Client;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.formats.internal.Quota;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clusters from {@code pharos init}. Each member is a process that runs from a copy of its directory. */
@Timeout(600)
final class InitTest {
    private final Map<String, Process> running = new HashMap<>();

    @TempDir
    private Path folder;

    private ClusterShell shell;

    @BeforeEach
    void prepare() throws IOException {
        shell = ClusterShell.in(folder);
    }

    @AfterEach
    void stop() {
        List.copyOf(running.keySet()).forEach(this::kill);
    }

    private Ended pharos(String line) throws InterruptedException {
        return shell.pharos(List.of(line.replace("./", folder + "/").split(" ")));
    }

    private Ended cluster(String line) throws InterruptedException {
        return pharos("cluster --dir ./prod " + line);
    }

    private String follow(String advice) throws InterruptedException {
        return succeed(pharos(advice.substring("pharos ".length())));
    }

    private static String succeed(Ended ended) {
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }

    private static void assertRefused(Ended ended, String reason) {
        assertThat(ended.exitCode()).as("%s", ended).isNotZero();
        assertThat(ended.err()).contains(reason);
    }

    private String address(int number) {
        return "m" + number + "=127.0.0.1:" + (shell.basePort() + 2 * number);
    }

    /** Gives a member a new disk with the files that the operator has, and starts it. */
    private void install(String name) throws Exception {
        succeed(shell.shell("rm -rf %1$s; cp -r prod/%1$s %1$s".formatted(name)));
        start(name);
    }

    private void start(String name) throws IOException {
        Files.writeString(folder.resolve(name + ".log"), "");
        String command = "exec bin/pharos --config-file %1$s/pharos.yml >>%1$s.log 2>&1".formatted(name);
        running.put(
                name,
                Launcher.start(Path.of("/bin/sh"), folder, Map.of(), "-c", command)
                        .process());
    }

    private void kill(String name) {
        running.remove(name).destroyForcibly().onExit().join();
    }

    private void awaitLog(String name, String text) throws IOException {
        Await.until(
                name + " logs: " + text,
                () -> Files.readString(folder.resolve(name + ".log")).contains(text));
    }

    private Client connect() {
        return Client.builder()
                .credentialsFile(folder.resolve("prod/admin.credentials"))
                .callTimeout(Await.TIMEOUT)
                .build();
    }

    @Test
    void nothing_is_overwritten_and_members_get_no_secrets_of_the_operator() throws Exception {
        String init = "init --out ./prod --backup s3://bucket/pharos m1=10.0.0.1 m2=db.example.com m3=[fd00::3]:4000";
        String checksums = "find prod -type f | sort | xargs cksum";
        succeed(pharos(init));
        String before = succeed(shell.shell(checksums));

        assertRefused(pharos(init), "was not changed");
        assertRefused(pharos("init --out ./prod/m1 m1=10.0.0.1"), "not an empty directory");
        assertRefused(cluster("start"), "only for a cluster on this machine");

        assertThat(succeed(shell.shell(checksums))).isEqualTo(before);
        assertThat(succeed(shell.shell("find prod -perm /077"))).isEmpty();
        assertThat(shell.shell("(sed -n s/^password=//p prod/admin.credentials; sed -sn 2p"
                                + " prod/ca/*.key) | grep -rlFf - prod")
                        .out()
                        .lines())
                .containsExactlyInAnyOrder("prod/admin.credentials", "prod/ca/clients.key", "prod/ca/peers.key");
    }

    @Test
    void the_files_can_be_changed_without_a_cluster_and_keep_the_options_of_the_operator() throws Exception {
        succeed(pharos("init --out ./prod " + address(1) + " " + address(2)));
        succeed(shell.shell("echo 'max-txn-ops: 500' >>prod/m1/pharos.yml"));
        Path certificate = folder.resolve("prod/m1/tls/server.pem");
        String first = Files.readString(certificate);
        shell.set("PHAROS_CREDENTIALS", folder + "/prod/admin.credentials");

        assertRefused(pharos("cluster renew"), "choose one");
        shell.set("PHAROS_CLUSTER_DIR", "");
        succeed(pharos("cluster renew --command-timeout 100ms"));
        assertThat(certificate).content().isNotEqualTo(first);
        assertRefused(pharos("cluster move --offline " + address(2).replace("m2", "m1")), "conflicts");
        succeed(pharos("cluster move --offline m1=127.0.0.7"));

        assertThat(folder.resolve("prod/m1/pharos.yml"))
                .content()
                .contains("max-txn-ops: 500", "127.0.0.7")
                .doesNotContain(":" + (shell.basePort() + 2));
        assertThat(folder.resolve("prod/m2/pharos.yml")).content().contains("m1=https://127.0.0.7:2380");
        assertThat(PemFiles.loadCertificates(certificate)[0].getSubjectAlternativeNames())
                .asString()
                .contains("127.0.0.7");
        assertThat(folder.resolve("prod/admin.credentials")).content().contains("https://127.0.0.7:2379");
    }

    @Test
    void a_command_does_not_guess_between_a_local_and_a_production_cluster() throws Exception {
        succeed(pharos("init --out ./prod m1=10.0.0.1"));
        Files.writeString(
                Files.createDirectories(shell.cluster().resolve("m1")).resolve("settings"), "client=1\npeer=2\n");
        shell.set("PHAROS_CREDENTIALS", folder + "/prod/admin.credentials");

        assertRefused(pharos("cluster remove m1 --yes"), "choose one with --dir or --credentials");
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, expected NAME=HOST",
        "m1=https://a:2379, expected NAME=HOST",
        "m1=0.0.0.0, use the IP address",
        "m1=10.0.0.256, use the IP address",
        "ca=a, another name",
        "m1=a m1=b, conflicts",
        "m1=a m2=a:2380, conflicts",
        "m1=localhost m2=b, loopback",
        "m1=a --ca-cert x, together",
        "m1=a --backup https://b, --backup must be"
    })
    void a_mistake_creates_nothing(String arguments, String reason) throws Exception {
        assertRefused(pharos("init --out ./prod " + arguments), reason);
        assertThat(folder.toFile().list()).containsOnly("bin", "scratch");
    }

    @Test
    @Tag("long")
    void a_member_with_a_company_ca_is_closed_from_its_first_request_and_saves_snapshots() throws Exception {
        Stream.of("openssl", "curl").forEach(Prerequisites::program);
        succeed(shell.shell("""
                ca() { openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$1 -keyout $1.key -out $1.pem "${@:2}"; }
                ca company
                ca team -CA company.pem -CAkey company.key -addext subjectKeyIdentifier=0102030405
                """));
        succeed(pharos("init --out ./prod --ca-cert ./team.pem --ca-key ./team.key --backup ./archive"
                + " --aliases localhost " + address(1)));
        succeed(shell.shell("echo 'local-snapshot-interval: 1000000000' >>prod/m1/pharos.yml"));
        install("m1");

        String anonymous = "curl -s --cacert company.pem https://localhost:" + (shell.basePort() + 2);
        String addUser = anonymous + "/v3/auth/user/add -d '{\"name\":\"early\",\"password\":\"x\"}'";
        Await.until(() -> shell.shell(addUser).out().contains("user name is empty"));
        assertThat(folder.resolve("m1/bootstrap")).doesNotExist();
        assertThat(shell.shell(anonymous + "/v2/keys").out()).contains("404");
        assertThat(shell.shell("curl -sk --cert m1/tls/server.pem --key m1/tls/server.key https://localhost:"
                                + (shell.basePort() + 3) + "/members")
                        .exitCode())
                .isNotZero();
        try (Client root = connect()) {
            AuthRpc auth = root.rpc().auth();
            assertThatThrownBy(auth.addUser(
                            AuthUserAddRequest.newBuilder().setName("empty").build(), Await.TIMEOUT)::join)
                    .hasMessageContaining("the password is empty");
            assertThatThrownBy(auth.changePassword(
                            AuthUserChangePasswordRequest.newBuilder()
                                    .setName("root")
                                    .build(),
                            Await.TIMEOUT)::join)
                    .hasMessageContaining("the password is empty");
            assertThat(auth.users(AuthUserListRequest.getDefaultInstance(), Await.TIMEOUT)
                            .join()
                            .getUsersList())
                    .containsExactly("backup", "root");
            assertThat(root.kv()
                            .get(Quota.ofApplication("backup").subject().key().toUtf8()))
                    .isPresent();
            root.kv().put("kept", "1");
        }
        succeed(pharos("backup --once --to ./archive --credentials ./prod/backup/backup.credentials"
                + " --encryption-key-file ./prod/backup/encryption.key"));

        succeed(pharos("init --out ./other m1=10.0.0.1"));
        succeed(shell.shell("mv other/m1/tls/server.* m1/tls"));
        awaitLog("m1", "is not valid for 127.0.0.1");
        assertThat(shell.shell(addUser).out()).contains("user name is empty");
        succeed(shell.shell("cp prod/m1/tls/* m1/tls"));
        assertSnapshotsRotateAndCanBeRestored();
    }

    private void assertSnapshotsRotateAndCanBeRestored() throws Exception {
        Await.until(() -> !snapshots().isEmpty());
        String early = snapshots().last();
        Await.until(() -> !snapshots().contains(early));
        kill("m1");
        succeed(shell.shell("rm -r m1/data"));
        start("m1");
        awaitLog("m1", "this member has no data");
        kill("m1");
        succeed(shell.shell("rm -r m1/data"));
        succeed(pharos("restore --lease-wait 0s --data-dir ./m1/data --from ./m1/snapshots/"
                + snapshots().last() + " --initial-cluster m1=https://127.0.0.1:" + (shell.basePort() + 3)));
        start("m1");
        try (Client root = connect()) {
            assertThat(root.kv().get("kept")).isPresent();
        }
    }

    private NavigableSet<String> snapshots() {
        return Stream.ofNullable(folder.resolve("m1/snapshots").toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.endsWith(".db"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    @Tag("long")
    void members_that_lose_their_disks_never_found_a_second_cluster() throws Exception {
        Prerequisites.program("curl");
        succeed(pharos("init --out ./prod " + address(1) + " " + address(2) + " " + address(3)));
        succeed(shell.shell("cp -r prod original"));
        for (String name : List.of("m1", "m2", "m3")) {
            install(name);
        }
        succeed(cluster("status --wait 3m"));
        assertThat(folder.resolve("prod/m1/bootstrap")).doesNotExist();

        // Only the first start needs all members.
        stop();
        start("m1");
        start("m2");
        try (Client root = connect()) {
            Await.until(() -> root.kv()
                    .async()
                    .put("kept", "1")
                    .handle((done, failure) -> failure == null)
                    .join());
        }
        assertRefused(cluster("recover --command-timeout 1m"), "no recovery is needed");
        assertRefused(cluster("remove m1"), "--yes");
        assertRefused(cluster("remove m1 --yes"), "could lose its quorum");
        assertRefused(cluster("move m1=127.0.0.2"), "could lose its quorum");

        install("m3");
        awaitLog("m3", "pharos cluster replace m3");
        succeed(cluster("replace m3 --yes"));
        succeed(cluster("status --wait 3m"));

        // A majority gets the original files again, while the only member with data is down.
        stop();
        succeed(shell.shell("cp -r original/m[12] prod"));
        install("m1");
        install("m2");
        for (String name : List.of("m1", "m2")) {
            awaitLog(name, (shell.basePort() + 7) + "] does not respond");
        }
        start("m3");
        for (String name : List.of("m1", "m2")) {
            awaitLog(name, "the cluster has been founded before");
        }

        kill("m1");
        kill("m2");
        Await.until(
                () -> cluster("recover").out().contains("1 of 3 voting members respond, and m3 has the most complete"));
        String recovery = commandIn(succeed(cluster("recover")), "pharos cluster recover");
        stop();
        follow(recovery.replace("DATA-DIRECTORY", "./m3/data") + " --yes --lease-wait 0s");
        growFromThirdMemberAndRetireIt();
    }

    private void growFromThirdMemberAndRetireIt() throws Exception {
        start("m3");
        succeed(cluster("status --wait 3m"));
        for (int repeated = 0; repeated < 2; repeated++) {
            succeed(cluster("replace m1=127.0.0.1:" + shell.basePort()));
        }
        install("m1");
        succeed(cluster("status --wait 3m"));
        succeed(cluster("remove m3 --yes"));
        assertThat(succeed(cluster("remove m3 --yes"))).contains("already removed");
        succeed(shell.shell("cp -r prod outdated; rm -r outdated/m1"));
        assertRefused(pharos("cluster renew --dir ./outdated"), "is outdated");
        try (Client root = connect()) {
            assertThat(root.kv().get("kept")).isPresent();
        }

        String asPeer = "curl -sf --cacert m1/tls/peer-ca.pem --cert %1$s/tls/peer.pem --key %1$s/tls/peer.key"
                + " https://127.0.0.1:" + (shell.basePort() + 1) + "/members";
        succeed(shell.shell(asPeer.formatted("m3") + "; cp prod/m1/tls/* m1/tls"));
        Await.until(() -> shell.shell(asPeer.formatted("m3")).exitCode() != 0);
        succeed(shell.shell(asPeer.formatted("m1")));
    }

    @Test
    @Tag("long")
    void the_printed_commands_grow_a_cluster_move_a_member_and_replace_outdated_data() throws Exception {
        succeed(pharos("init --out ./prod " + address(1) + " " + address(2).replace(".1:", ".2:")));
        // Only a leader that remembers what a member has acknowledged can notice its outdated data.
        succeed(shell.shell("echo 'election-timeout: 5000' | tee -a prod/m?/pharos.yml"));
        shell.set("PHAROS_CLUSTER_DIR", "");
        shell.set("PHAROS_CREDENTIALS", folder + "/prod/admin.credentials");
        install("m1");
        install("m2");
        succeed(pharos("cluster status --wait 3m"));

        String added = follow(commandIn(diagnosis(), "pharos cluster add").replace("NAME=HOST", address(3)));
        String wait = commandIn(added, "pharos cluster status");
        install("m3");
        follow(wait);
        Await.until(() -> !diagnosis().contains("pharos cluster add"));

        String elsewhere = address(3).replace(".1:", ".3:");
        String move = commandIn(diagnosis(), "pharos cluster move").replace("NAME=HOST", elsewhere);
        assertRefused(pharos("cluster add " + elsewhere), move);
        follow(move);
        kill("m3");
        succeed(shell.shell("cp -r prod/m3 .; cp -r m3/data outdated"));
        start("m3");
        follow(wait);
        assertThat(diagnosis()).doesNotContain("pharos cluster move");

        kill("m3");
        succeed(shell.shell("rm -r m3/data; mv outdated m3/data"));
        start("m3");
        awaitLog("m3", "outdated copy");
        kill("m3");
        follow(commandIn(Files.readString(folder.resolve("m3.log")), "pharos cluster replace") + " --yes");
        succeed(shell.shell("rm -r m3/data"));
        start("m3");
        follow(wait);
    }

    private String diagnosis() throws InterruptedException {
        return pharos("doctor --quick --production").out();
    }
}
