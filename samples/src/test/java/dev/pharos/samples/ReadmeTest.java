package dev.pharos.samples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.jvm.TestJvm;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the front page and the quick start: the program runs, and other code blocks occur in it or in a sample. */
final class ReadmeTest {
    private static final Pattern JAVA = Pattern.compile("(?ms)^```java\\n(.*?)^```$");
    private static final String MAIN = "void main(";
    private static final Path QUICK_START = Path.of("../docs/start/quick-start.md");

    private static List<String> codeBlocks() throws IOException {
        // SpringSamplesTest compares that section with the Spring Boot samples.
        String pages = Files.readString(Path.of("../README.md")) + Files.readString(QUICK_START);
        return JAVA.matcher(pages.replaceFirst("(?s)## Spring Boot\n.*?\n## ", ""))
                .results()
                .map(codeBlock -> codeBlock.group(1))
                .toList();
    }

    @Test
    void the_code_of_the_front_page_occurs_in_the_samples() throws IOException {
        String samples = withoutSpaces(sources() + program());
        List<String> codeBlocks = codeBlocks().stream()
                .filter(codeBlock -> !codeBlock.contains(MAIN))
                .toList();
        assertThat(codeBlocks)
                .isNotEmpty()
                .allSatisfy(codeBlock -> assertThat(samples).contains(withoutSpaces(codeBlock)));
    }

    @Test
    @Timeout(300)
    void the_program_of_the_quick_start_runs(@TempDir Path folder) throws IOException, InterruptedException {
        Path source = Files.writeString(folder.resolve("Orders.java"), program());
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"))) {
            ProcessBuilder builder = new ProcessBuilder(TestJvm.command(source.toString()));
            builder.environment().put("ETCDCTL_ENDPOINTS", cluster.clientUrl());
            Process run = builder.redirectError(Redirect.INHERIT).start();
            assertThat(new String(run.getInputStream().readAllBytes(), UTF_8)).isEqualTo("two orders are open\n");
            assertThat(run.waitFor()).isZero();
        }
    }

    private static String program() throws IOException {
        return codeBlocks().stream()
                .filter(codeBlock -> codeBlock.contains("class Orders"))
                .findFirst()
                .orElseThrow();
    }

    private static String sources() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }

    /** Lines may be broken and indented in other places. */
    private static String withoutSpaces(String code) {
        return code.replaceAll("\\s+", "");
    }
}
