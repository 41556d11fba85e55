package dev.pharos.cli.etcd.v2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.etcd.v2.V2Cluster.Server;
import dev.pharos.cli.golden.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the commands in {@code src/test/resources/v2}, and compares output and exit codes letter by letter. The files
 * hold what etcd's tool prints against etcd; {@code -Dpharos.rewrite} records them again. In a file, {@code $}
 * marks a command, {@code |} standard output, {@code !} standard error, and {@code ?} an exit code other than 0.
 */
@Timeout(120)
@Tag("long")
final class V2TranscriptTest {
    private static final String COMMAND = "$ etcdctl ";
    private static final String URL = "CLIENT_URL";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"guides, PHAROS", "keys, PHAROS", "keys, ETCD"})
    void the_commands_for_keys_print_what_the_original_prints(String name, Server server) throws Exception {
        assertThat(play(name, V2Tool.OURS, server)).isEqualTo(Files.readString(file(name), ISO_8859_1));
    }

    @ParameterizedTest
    @CsvSource({"guides, ETCD", "users, PHAROS", "users, ETCD"})
    void all_other_commands_print_what_the_original_prints(String name, Server server) throws Exception {
        assertThat(play(name, V2Tool.OURS, server)).isEqualTo(Files.readString(file(name), ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"guides", "keys", "users"})
    void the_files_hold_what_the_original_prints(String name) throws Exception {
        String transcript = play(name, V2Tool.ORIGINAL, Server.ETCD);
        if (Boolean.getBoolean("pharos.rewrite")) {
            Files.writeString(file(name), transcript, ISO_8859_1);
        }
        assertThat(transcript).isEqualTo(Files.readString(file(name), ISO_8859_1));
    }

    private static Path file(String name) {
        return Path.of("src", "test", "resources", "v2", name + ".txt");
    }

    private String play(String name, V2Tool tool, Server server) throws IOException, InterruptedException {
        StringBuilder transcript = new StringBuilder();
        try (V2Cluster cluster = V2Cluster.start(server, directory.resolve("data"), "--bcrypt-cost=4")) {
            cluster.advanceIndexTo(10);
            for (String line : Files.readAllLines(file(name), ISO_8859_1)) {
                if (line.isEmpty() || line.startsWith("#")) {
                    transcript.append(line).append('\n');
                } else if (line.startsWith(COMMAND)) {
                    transcript.append(line).append('\n').append(run(tool, cluster, line.substring(COMMAND.length())));
                }
            }
        }
        return transcript.toString();
    }

    private static String run(V2Tool tool, V2Cluster cluster, String line) throws InterruptedException {
        String[] parts = line.replace(URL, cluster.url()).split(" <<< ", -1);
        ProgramResult result = tool.run(V2Tool.environment(cluster), parts[0], parts.length > 1 ? parts[1] : "");
        String text = marked("|", result.out())
                + marked("!", result.err())
                + (result.status() == 0 ? "" : "? " + result.status() + "\n");
        // The original prints a superfluous space for each role of a user.
        return (tool == V2Tool.ORIGINAL ? text.replaceAll("Roles: +", "Roles: ") : text)
                .replace(cluster.url(), URL)
                .replaceAll("\"expiration\":\"[-0-9T:.]+Z\"", "\"expiration\":TIME");
    }

    private static String marked(String mark, String text) {
        StringBuilder lines = new StringBuilder();
        text.lines().forEach(line -> lines.append((mark + " " + line).stripTrailing() + "\n"));
        return lines + (text.isEmpty() || text.endsWith("\n") ? "" : mark + " (no line feed)\n");
    }
}
