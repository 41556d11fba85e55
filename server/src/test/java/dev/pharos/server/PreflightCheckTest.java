package dev.pharos.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.datadir.UnusableDataDirException;
import dev.pharos.server.config.ConfigReader;
import dev.pharos.server.config.ConfigResult;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.network.ListenException;
import dev.pharos.server.observation.log.LogLevel;
import dev.pharos.server.observation.log.LogOptions.LogFormat;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class PreflightCheckTest {
    @TempDir
    private Path folder;

    private final ByteArrayOutputStream logged = new ByteArrayOutputStream();
    private final ServerLog log = ServerLog.into(logged, LogLevel.INFO, LogFormat.JSON, Clock.systemUTC());

    private static ServerOptions options(Path dir, int clientPort, String... more) {
        String url = "http://127.0.0.1:" + clientPort;
        List<String> flags = new ArrayList<>(List.of(
                "--data-dir=" + dir,
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=http://127.0.0.1:0"));
        flags.addAll(List.of(more));
        return ((ConfigResult.Options) ConfigReader.read(flags, Map.of())).options();
    }

    private void await(ServerOptions options) throws InterruptedException {
        new PreflightCheck(options, log).run();
    }

    private static ServerSocket taken() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    /** Runs the program like a user does and checks its last log line. */
    @Test
    void a_port_in_use_is_reported_with_its_process_before_anything_is_written() throws Exception {
        Prerequisites.appliesOnlyIf(Files.isReadable(Path.of("/proc/net/tcp")), "This platform has no /proc.");
        Path dir = folder.resolve("new");
        try (ServerSocket inUse = taken()) {
            String url = "http://127.0.0.1:" + inUse.getLocalPort();
            Process program = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            ServerMain.class.getName(),
                            "--data-dir=" + dir,
                            "--listen-client-urls=" + url,
                            "--advertise-client-urls=" + url)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(program.getInputStream().readAllBytes(), UTF_8);
            assertThat(program.waitFor()).isEqualTo(1);
            assertThat(output.lines().reduce((former, last) -> last))
                    .get()
                    .asString()
                    .contains(
                            "\"msg\":\"port " + inUse.getLocalPort() + " is in use by java (process "
                                    + ProcessHandle.current().pid() + ")",
                            "bin/pharos --port-offset ",
                            "listen tcp 127.0.0.1:" + inUse.getLocalPort() + ": bind: address already in use");
        }
        assertThat(dir).doesNotExist();
    }

    @Test
    void duplicate_listen_addresses_are_rejected() {
        assertThatThrownBy(() -> await(options(folder.resolve("new"), 2, "--listen-metrics-urls=http://127.0.0.1:2")))
                .isInstanceOf(ListenException.class);
    }

    @Test
    void the_previous_process_of_a_member_gets_time_to_stop() throws Exception {
        Files.createDirectories(folder.resolve("member"));
        Files.createFile(folder.resolve("member/lock"));
        try (ServerSocket former = taken()) {
            ServerOptions options = options(folder, former.getLocalPort());
            Thread end = new Thread(() -> {
                try (former) {
                    Await.until(
                            "the member waits for the port",
                            () -> logged.toString(UTF_8).contains("waiting: port "));
                } catch (Exception failure) {
                    throw new AssertionError(failure);
                }
            });
            end.start();
            await(options);
            end.join(TimeUnit.MINUTES.toMillis(1));
        }
    }

    @Test
    void a_data_directory_of_another_program_is_rejected_and_unchanged() throws IOException {
        for (String name : List.of("PG_VERSION", "postgresql.conf")) {
            Files.createFile(folder.resolve(name));
        }
        Files.createDirectory(folder.resolve("base"));
        assertThatThrownBy(() -> await(options(folder, 0)))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining(
                        folder + " is not a Pharos data directory and contains other files (PG_VERSION, base); set");
        assertThat(folder.resolve("member")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({".sst, 20", ".wal, 100"})
    void a_damaged_file_is_reported_as_a_problem_of_the_data_directory(String suffix, int position) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            cluster.member(0).stop();
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(suffix)).toList()) {
                    try (FileChannel bytes = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        bytes.write(UTF_8.encode("damage"), position);
                    }
                }
            }
            assertThatThrownBy(() -> cluster.member(0).start())
                    .satisfies(failure -> assertThat(PreflightCheck.describe(failure))
                            .as("%s", failure)
                            .isEqualTo("the data directory cannot be used"));
        }
    }

    @Test
    void log_files_and_hidden_files_in_the_data_directory_are_accepted() throws Exception {
        for (String name : List.of("server.log", "log", "nohup.out", "pid", ".hidden", "pharos.conf.yml")) {
            Files.createFile(folder.resolve(name));
        }
        Files.createDirectories(folder.resolve("lost+found"));
        Files.createDirectories(folder.resolve("logs/wal"));
        await(options(folder, 0, "--wal-dir=" + folder.resolve("logs/wal")));
        Files.createDirectory(folder.resolve("base"));
        Files.createDirectory(folder.resolve("member"));
        await(options(folder, 0));
    }
}
