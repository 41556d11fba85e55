package dev.pharos.recipes.lock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Explores all states of the model of the lock protocol with SPIN. */
@Timeout(300)
@Tag("long")
final class LockModelTest {
    private static final Path MODEL = Path.of("src/test/resources/models/lock.pml");

    @TempDir
    private Path folder;

    static Stream<String> removals() throws IOException {
        return Pattern.compile("WITHOUT_[A-Z_]+")
                .matcher(Files.readString(MODEL))
                .results()
                .map(MatchResult::group);
    }

    @Test
    void the_protocol_is_safe() throws Exception {
        assertThat(verify("ALL_RULES"))
                .contains("errors: 0")
                .doesNotContain("Search not completed", "max search depth too small")
                .as("every step but the end of the process is reachable")
                .contains("(1 of ");
    }

    @ParameterizedTest
    @MethodSource("removals")
    void each_rule_is_needed(String removal) throws Exception {
        assertThat(verify(removal)).contains("assertion violated");
    }

    private String verify(String macro) throws IOException, InterruptedException {
        Files.copy(MODEL, folder.resolve("lock.pml"));
        run(Prerequisites.program("spin").toString(), "-D" + macro, "-a", "lock.pml");
        run(Prerequisites.program("gcc").toString(), "-w", "-DSAFETY", "-DNOREDUCE", "-o", "pan", "pan.c");
        return run(folder.resolve("pan").toString(), "-w22");
    }

    private String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
