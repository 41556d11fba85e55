package dev.pharos.wire.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.DetachedProcess.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the code of this system. On Linux, it also runs the code for macOS, whose programs exist there too. */
@Timeout(120)
final class PlatformTest {
    @TempDir
    private Path folder;

    static Stream<OperatingSystem> systems() {
        return OperatingSystem.current() == OperatingSystem.LINUX
                ? Stream.of(OperatingSystem.LINUX, OperatingSystem.MAC)
                : Stream.of(OperatingSystem.current());
    }

    @ParameterizedTest
    @MethodSource("systems")
    void the_sockets_of_this_process_are_listed(OperatingSystem system) throws IOException {
        if (system == OperatingSystem.MAC) {
            Prerequisites.program("lsof");
        }
        try (ServerSocket open = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(socketsOrSkip(system))
                    .contains(new InetSocketAddress(open.getInetAddress(), open.getLocalPort()));
            assertThat(ListeningSockets.of(system).onPort(open.getLocalPort()))
                    .contains(new InetSocketAddress(open.getInetAddress(), open.getLocalPort()));
        }
    }

    private static List<InetSocketAddress> socketsOrSkip(OperatingSystem system) throws IOException {
        if (system == OperatingSystem.WINDOWS) {
            Prerequisites.appliesOnlyIf(System.getenv("WINELOADER") == null, "Wine's netstat does not show processes.");
        }
        return ListeningSockets.of(system).ofProcess();
    }

    @Test
    void a_word_cannot_inject_a_command_into_any_shell() {
        assertThat(Shell.POSIX.word("it's; rm")).isEqualTo("'it'\\''s; rm'");
        assertThat(Shell.COMMAND_PROMPT.word("C:\\work\\env.cmd")).isEqualTo("C:\\work\\env.cmd");
        assertThat(Shell.POWERSHELL.word("a\" & del %X% $(b)")).isEqualTo("\"a? & del ?X? ?(b)\"");
    }

    @Test
    void a_command_line_of_windows_is_split_without_expanding_anything() {
        String line = """
                put  *.txt "" "a b"c {\\"x\\":1} "C:\\d\\\\" "say ""hi""\" 日本\
                """;

        assertThat(Shell.splitWindowsCommandLine(line))
                .containsExactly("put", "*.txt", "", "a bc", "{\"x\":1}", "C:\\d\\", "say \"hi\"", "日本");
    }

    @Test
    void netstat_is_understood_in_any_language() throws IOException {
        String output = """
                Aktive Verbindungen

                  Proto  Lokale Adresse         Remoteadresse          Status           PID
                  TCP    0.0.0.0:135            0.0.0.0:0              ABHÖREN          1812
                  TCP    0.0.0.0:8080           0.0.0.0:0              ABHÖREN          812
                  TCP    127.0.0.1:50112        127.0.0.1:2379         HERGESTELLT      812
                  TCP    [::1]:9090             [::]:0                 ABHÖREN          812
                  UDP    0.0.0.0:5353           *:*                                     812
                """.replace("\n", "\r\n");

        assertThat(ListeningSockets.parseNetstat(output, 812))
                .containsExactly(
                        new InetSocketAddress("0.0.0.0", 8080),
                        new InetSocketAddress(InetAddresses.forString("::1"), 9090));
        assertThatThrownBy(
                        () -> ListeningSockets.parseNetstat("  TCP    0.0.0.0:8080   0.0.0.0:0   LISTENING\r\n", 812))
                .hasMessageContaining("does not show the processes");
    }

    @ParameterizedTest
    @MethodSource("systems")
    void a_detached_process_is_frozen_and_stopped_only_under_its_own_start_time(OperatingSystem system)
            throws Exception {
        Path source = Files.writeString(
                folder.resolve("Idle.java"),
                "class Idle { public static void main(String[] a) throws Exception {"
                        + " Thread.currentThread().join(100_000); } }");
        DetachedProcess process = DetachedProcess.start(system, new ProcessBuilder(TestJvm.JAVA, source.toString()));
        try {
            DetachedProcess successor = new DetachedProcess(system, process.pid(), "1");
            successor.kill();
            assertThat(successor.state()).isEqualTo(State.ENDED);
            assertThat(process.state()).isEqualTo(State.RUNNING);

            if (system != OperatingSystem.WINDOWS) {
                process.changeTo(State.FROZEN);
                Await.until(() -> process.state() == State.FROZEN);
            }
            process.stop();
            Await.until(() -> process.state() == State.ENDED);
        } finally {
            process.kill();
        }
    }

    @Test
    void a_private_file_can_be_written_replaced_and_synced() throws IOException {
        Path file = folder.resolve("a/b/secret");
        PlatformFiles.createPrivateDirectories(file.getParent());
        PlatformFiles.createPrivateFile(file).close();
        Path draft = Files.writeString(file.resolveSibling("draft"), "new");

        PlatformFiles.copyAccess(file, draft, "rw-r-----");
        PlatformFiles.syncFile(draft);
        DurableFiles.rename(draft, file);

        assertThat(file).hasContent("new");
        assertThat(PlatformFiles.modeIfShared(file)).isEmpty();
        assertThat(PlatformFiles.modeIfShared(folder.resolve("a"))).isEmpty();
    }
}
