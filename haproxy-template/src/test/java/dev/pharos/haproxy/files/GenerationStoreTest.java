package dev.pharos.haproxy.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.files.GenerationStore.Generation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GenerationStoreTest {
    @TempDir
    private Path folder;

    @Test
    void the_latest_generations_are_kept_with_their_metadata() throws IOException {
        GenerationStore generationStore = new GenerationStore(folder, 2);
        for (int i = 1; i <= 4; i++) {
            generationStore.add(10 + i, "story " + i, List.of(new TextFile(Path.of("/a"), "text " + i)));
        }
        assertThat(generationStore.all()).extracting(Generation::number).containsExactly(4L, 3L);
        assertThat(generationStore.newest()).hasValueSatisfying(newest -> {
            assertThat(newest.revision()).isEqualTo(14);
            assertThat(newest.story()).isEqualTo("story 4");
            assertThat(newest.files()).containsExactly(new TextFile(Path.of("/a"), "text 4"));
        });
    }

    @Test
    void a_damaged_generation_is_skipped() throws IOException {
        GenerationStore generationStore = new GenerationStore(folder, 5);
        generationStore.add(1, "good", List.of());
        Files.writeString(folder.resolve("000002"), "no folder");
        assertThat(generationStore.newest()).map(Generation::story).contains("good");
        assertThat(new GenerationStore(folder.resolve("none"), 1).all()).isEmpty();
    }
}
