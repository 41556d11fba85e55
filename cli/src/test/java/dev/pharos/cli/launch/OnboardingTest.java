package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.client.Client;
import dev.pharos.testkit.jvm.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the page "Onboard a team" word for word, on a cluster with TLS. */
@Timeout(300)
@Tag("long")
final class OnboardingTest {
    static String blocks(String page, String language) throws IOException {
        return Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
                .matcher(Files.readString(Path.of("../docs", page)))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
    }

    @Test
    void the_page_works(@TempDir Path folder) throws Exception {
        String imports = blocks("use/application.md", "java")
                .lines()
                .filter(line -> line.startsWith("import "))
                .collect(Collectors.joining());
        Path source = Files.writeString(
                folder.resolve("Orders.java"),
                imports + "class Orders { public static void main(String[] none) throws Exception {"
                        + blocks("start/onboard.md", "java") + "}}");

        try (ClusterShell shell = ClusterShell.in(folder)) {
            Ended ended = shell.shell("PATH=$PWD/bin:$PATH; pharos cluster start 1 --secure; . pharos-cluster/env\n"
                    + blocks("start/onboard.md", "shell") + "PHAROS_CREDENTIALS=orders.credentials "
                    + TestJvm.shellCommand(source.toString()));

            assertThat(ended.out()).as(ended.err()).endsWith("\nhealthy\n");
            try (Client root = shell.connect()) {
                assertThat(root.kv()
                                .get("apps/orders/data/reports/today")
                                .orElseThrow()
                                .value()
                                .toUtf8())
                        .isEqualTo("ships in 3 days");
            }
        }
    }
}
