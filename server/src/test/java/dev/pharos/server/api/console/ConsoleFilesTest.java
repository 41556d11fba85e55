package dev.pharos.server.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.api.console.ConsoleRouter.ConsoleFiles;
import dev.pharos.server.diagnostics.ProblemKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsoleFilesTest {
    private static final Path SOURCES = Path.of("src/main/resources/dev/pharos/server/api/console/ui");
    private static final Pattern TEXT = Pattern.compile("\\bt\\('([^']*)'");
    private static final Pattern TRANSLATION = Pattern.compile("'([^']*)':\\s+'([^']*)',");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\w+}");

    private final ConsoleFiles files = new ConsoleFiles();

    private static List<Path> sources() throws IOException {
        try (Stream<Path> all = Files.walk(SOURCES)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void every_file_is_served_and_all_together_weigh_less_than_220_kb() throws IOException {
        long bytes = 0;
        for (Path source : sources()) {
            ConsoleFiles.StaticFile file =
                    files.find(SOURCES.relativize(source).toString()).orElseThrow();
            assertThat(file.content()).isEqualTo(ByteBuffer.wrap(Files.readAllBytes(source)));
            bytes += file.content().remaining();
        }
        assertThat(bytes).isBetween(1L, 220_000L);
    }

    @Test
    void nothing_else_on_the_class_path_is_served() {
        assertThat(List.of("../ConsoleFiles.class", "../ui/main.js", "/main.js", "pages", "pages/", "missing.js"))
                .allMatch(path -> files.find(path).isEmpty());
    }

    @Test
    void every_text_has_a_chinese_translation_with_the_same_placeholders() throws IOException {
        Set<String> texts = new TreeSet<>();
        for (Path source : sources()) {
            if (!source.startsWith(SOURCES.resolve("vendor"))) {
                TEXT.matcher(Files.readString(source)).results().forEach(text -> texts.add(text.group(1)));
            }
        }
        Stream.of(ProblemKind.values()).forEach(kind -> texts.addAll(List.of(kind.title(), kind.step())));
        Map<String, String> chinese = TRANSLATION
                .matcher(Files.readString(SOURCES.resolve("zh.js")))
                .results()
                .collect(Collectors.toMap(pair -> pair.group(1), pair -> pair.group(2)));

        assertThat(chinese.keySet()).isNotEmpty().containsExactlyInAnyOrderElementsOf(texts);
        assertThat(chinese)
                .allSatisfy((text, translation) ->
                        assertThat(placeholders(translation)).as(text).isEqualTo(placeholders(text)));
    }

    private static Set<String> placeholders(String text) {
        return PLACEHOLDER.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }
}
