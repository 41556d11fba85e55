package dev.pharos.testkit.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class FrozenApiTest {
    /** An API for the test. */
    public interface Listener extends Runnable {
        int LIMIT = 1;

        List<String> names(long id, String... more) throws IOException;

        default void optional() {}
    }

    @Test
    void signatures_include_what_callers_and_implementations_rely_on() {
        List<String> lines = FrozenApi.signatures(new ClassFileImporter()
                .importClasses(FrozenApiTest.class, Listener.class).stream().filter(type -> type.isInterface()));

        assertThat(lines)
                .map(line -> line.replace("testkit.architecture.FrozenApiTest$Listener: ", ""))
                .containsExactlyInAnyOrder(
                        "abstract static interface requires names/2 run/0",
                        "extends Runnable",
                        "static int LIMIT",
                        "java.util.List<String> names(long, String[]...) throws java.io.IOException",
                        "void optional()");
    }

    @Test
    void a_missing_signature_is_incompatible_and_a_new_one_must_be_recorded(@TempDir Path directory)
            throws IOException {
        Path file = Files.write(directory.resolve("api.txt"), List.of("a", "b"));

        FrozenApi.check(file, List.of("b", "a"), false);
        assertThatThrownBy(() -> FrozenApi.check(file, List.of("a", "c"), true))
                .hasMessageStartingWith("Incompatible change")
                .hasMessageEndingWith("\nb");
        assertThatThrownBy(() -> FrozenApi.check(file, List.of("a", "b", "c"), false))
                .hasMessageContaining("-Dpharos.rewrite")
                .hasMessageEndingWith("\nc");
        FrozenApi.check(file, List.of("c", "b", "a"), true);
        assertThat(file).hasContent("a\nb\nc\n");
    }
}
