package dev.pharos.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.cli.etcd.EtcdctlMain;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.dns.LoopbackNameServer;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code etcdctl} as a process: binary arguments, exit codes, signals, child processes. */
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
final class EtcdctlProcessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private Client client;

    @BeforeEach
    void start() throws InterruptedException {
        cluster = LocalCluster.start(directory.resolve("data"));
        client = Client.connect(cluster.endpoint());
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    /** Uses a shell, because Java can't pass arbitrary bytes as arguments. */
    private ProcessBuilder builder(String line) {
        return builder(line, cluster.endpoint());
    }

    private ProcessBuilder builder(String line, String endpoint) {
        String program = TestJvm.shellCommand(EtcdctlMain.class.getName()) + " --endpoints " + endpoint + " ";
        ProcessBuilder builder =
                new ProcessBuilder("/bin/sh", "-c", line.replace("etcdctl ", program)).directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        return builder;
    }

    private ProgramResult run(String line) throws IOException, InterruptedException {
        return run(line, cluster.endpoint());
    }

    private ProgramResult run(String line, String endpoint) throws IOException, InterruptedException {
        Path out = Files.createTempFile(directory, "out", "");
        Path err = Files.createTempFile(directory, "err", "");
        Process process = builder(line, endpoint)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("%s ends", line)
                    .isTrue();
            return new ProgramResult(
                    process.exitValue(), Files.readString(out, StandardCharsets.ISO_8859_1), Files.readString(err));
        } finally {
            process.destroyForcibly();
        }
    }

    private static String unusedEndpoint() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    private List<ByteString> keys(String prefix) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                .setKeysOnly(true)
                .build();
        RangeResponse answer = client.rpc().kv().range(request, TIMEOUT).join();
        List<ByteString> keys = new ArrayList<>();
        answer.getKvsList().forEach(pair -> keys.add(pair.getKey()));
        return keys;
    }

    @Test
    @Tag("long")
    void keys_and_values_may_contain_any_bytes() throws IOException, InterruptedException {
        assertThat(run("etcdctl put \"$(printf '\\377\\001')\" \"$(printf '\\303\\244\\200')\"")
                        .out())
                .isEqualTo("OK\n");
        assertThat(run("etcdctl get \"$(printf '\\377\\001')\"").out()).isEqualTo("\u00ff\u0001\n\u00c3\u00a4\u0080\n");
    }

    @Test
    @Tag("long")
    void errors_have_an_exit_code_and_one_line() throws IOException, InterruptedException {
        ProgramResult future = run("etcdctl get a --rev 99");
        assertThat(future.status()).isEqualTo(1);
        assertThat(future.out()).isEmpty();
        assertThat(future.err()).isEqualTo("Error: etcdserver: mvcc: required revision is a future revision\n");
        assertThat(run("etcdctl put").status()).isEqualTo(128);
        assertThat(run("etcdctl get a -w nonsense").status()).isEqualTo(4);
        assertThat(run("etcdctl txn </dev/null").status()).isEqualTo(3);
    }

    @Test
    @Tag("long")
    void a_lock_without_a_server_prints_a_hint_and_can_be_interrupted() throws IOException, InterruptedException {
        Process waiting = builder("exec etcdctl lock mine --command-timeout 4s", unusedEndpoint())
                .start();
        try (var errors = waiting.errorReader()) {
            assertThat(errors.readLine()).startsWith("Hint: ").contains("Connection refused");
            waiting.toHandle().destroy();
            assertThat(waiting.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(waiting.exitValue()).isEqualTo(1);
        } finally {
            waiting.destroyForcibly();
        }
    }

    @Test
    @Tag("long")
    void environment_variables_set_flags() throws IOException, InterruptedException {
        run("etcdctl put a 1");
        assertThat(run("ETCDCTL_HEX=true etcdctl get a").out()).isEqualTo("\\x61\n\\x31\n");
        ProgramResult unknown = run("ETCDCTL_NONSENSE=x etcdctl get a");
        assertThat(unknown.status()).isZero();
        assertThat(unknown.err()).contains("\"msg\":\"unrecognized environment variable\"", "\"ETCDCTL_NONSENSE=x\"");
        ProgramResult twice = run("ETCDCTL_ENDPOINTS=a:1 etcdctl get a");
        assertThat(twice.status()).isEqualTo(1);
        assertThat(twice.err()).startsWith("{\"level\":\"fatal\"").contains("conflicting environment variable");
    }

    @Test
    @Tag("long")
    void endpoints_are_found_in_srv_records() throws IOException, InterruptedException {
        try (LoopbackNameServer dns = LoopbackNameServer.start()) {
            int port = Integer.parseInt(
                    cluster.endpoint().substring(cluster.endpoint().lastIndexOf(':') + 1));
            dns.add("_etcd-client._tcp.example.org", "localhost", port);
            String etcdctl = "JDK_JAVA_OPTIONS=-Dpharos.name-servers=" + dns.place() + " etcdctl ";

            assertThat(run(etcdctl + "-d example.org --endpoints nowhere:1 put a 1")
                            .out())
                    .isEqualTo("OK\n");
            assertThat(run(etcdctl + "-d example.org endpoint health").out())
                    .startsWith("http://localhost.:" + port + " is healthy");
            ProgramResult unknown = run(etcdctl + "-d example.net get a");
            assertThat(unknown.status()).isEqualTo(1);
            assertThat(unknown.err()).contains("Error: dns lookup errors: lookup _etcd-client-ssl._tcp.example.net");
        }
    }

    @Test
    void a_command_runs_while_the_lock_is_held() throws IOException, InterruptedException {
        ProgramResult result = run("etcdctl lock mine -- sh -c 'echo \"$ETCD_LOCK_KEY $ETCD_LOCK_REV\"; exit 7'");
        assertThat(result.status()).isEqualTo(7);
        assertThat(result.out()).matches("mine/[0-9a-f]+ [0-9]+\n");
        assertThat(result.err()).isEqualTo("Error: exit status 7\n");
        assertThat(keys("mine/")).isEmpty();
    }

    @Test
    @Tag("long")
    void sigterm_releases_a_lock() throws IOException, InterruptedException {
        Process holder = builder("exec etcdctl lock mine").start();
        try (var lines = holder.inputReader()) {
            assertThat(lines.readLine()).startsWith("mine/");
            assertThat(lines.readLine()).isEmpty();
            assertThat(keys("mine/")).hasSize(1);
            holder.destroy();
            assertThat(holder.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(holder.exitValue()).isZero();
            assertThat(keys("mine/")).isEmpty();
        } finally {
            holder.destroyForcibly();
        }
    }

    @Test
    @Tag("long")
    void a_command_runs_for_each_event_and_its_failure_ends_the_watch() throws IOException, InterruptedException {
        run("etcdctl put a 1");
        run("etcdctl put a 2");
        ProgramResult result = run("etcdctl watch a --rev 1 -- sh -c '"
                + "echo \"$ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE\";"
                + " test \"$ETCD_WATCH_VALUE\" = \"\\\"1\\\"\"'");
        assertThat(result.out()).contains("PUT\na\n1\n", "\"PUT\" \"a\" \"1\"\n", "\"PUT\" \"a\" \"2\"\n");
        assertThat(result.err()).startsWith("command [\"sh\" \"-c\" ").endsWith("error (exit status 1)\n");
        assertThat(result.status()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void watches_can_be_added_interactively() throws IOException, InterruptedException {
        run("etcdctl put a 1");
        run("etcdctl put b 2");
        Process watching = builder("exec etcdctl watch -i").start();
        try (var lines = watching.inputReader();
                var typed = watching.outputWriter()) {
            typed.write("watch a --rev 1\n");
            typed.flush();
            assertThat(List.of(lines.readLine(), lines.readLine(), lines.readLine()))
                    .containsExactly("PUT", "a", "1");
            typed.write("nonsense\nwatch b --rev 1\n");
            typed.flush();
            assertThat(List.of(lines.readLine(), lines.readLine(), lines.readLine()))
                    .containsExactly("PUT", "b", "2");
        } finally {
            watching.destroyForcibly();
        }
    }

    @Test
    @Tag("long")
    void a_snapshot_is_saved_completely_or_not_at_all() throws IOException, InterruptedException {
        run("etcdctl put a 1");
        ProgramResult saved = run("etcdctl snapshot save file.db");
        assertThat(saved.out()).startsWith("Snapshot saved at file.db\n");
        assertThat(Files.size(directory.resolve("file.db")) % 512).isEqualTo(32);
        ProgramResult nowhere = run("etcdctl snapshot save none/file.db");
        assertThat(nowhere.status()).isEqualTo(5);
        assertThat(nowhere.err()).endsWith("none/file.db.part: no such file or directory)\n");
        try (var files = Files.list(directory)) {
            assertThat(files.filter(file -> file.toString().endsWith(".part"))).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void a_command_without_a_server_ends_after_its_timeout() throws IOException, InterruptedException {
        cluster.member(0).stop();
        for (String command : List.of("get a", "get a --stream", "snapshot save file.db")) {
            ProgramResult result = run("etcdctl " + command + " --command-timeout=4s");
            assertThat(result.status()).as(command).isEqualTo(command.startsWith("get") ? 1 : 5);
            assertThat(result.err())
                    .as(command)
                    .endsWith("Error: context deadline exceeded\nHint: " + cluster.endpoint()
                            + ": Connection refused - no server is listening at this address: start the server"
                            + " or correct --endpoints\n");
        }
    }

    @Test
    @Tag("long")
    void a_value_may_come_from_a_pipe() throws IOException, InterruptedException {
        run("printf piped | etcdctl put key");

        assertThat(client.kv().get("key").orElseThrow().value().toUtf8()).isEqualTo("piped");
    }
}
