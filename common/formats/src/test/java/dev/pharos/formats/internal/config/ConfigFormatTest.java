package dev.pharos.formats.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigFormatTest {
    private static List<Map<String, String>> parse(String key, String text) {
        return ConfigFormat.of(key).orElseThrow().parse(key, Bytes.fromUtf8(text));
    }

    @Test
    void all_formats_give_the_same_properties() {
        List<Map<String, String>> expected = List.of(Map.of("db.hosts[0]", "a", "db.city", "Zürich", "db.port", "007"));

        assertThat(parse("a.yml", "\uFEFFdb:\n  <<: {port: 007, city: Bern}\n  hosts: [a]\n  city: Zürich"))
                .isEqualTo(expected);
        assertThat(parse("a.json", "{\"db\": {\"hosts\": [\"a\"],\t\"city\": \"Zürich\"}, \"db.port\": \"007\"}"))
                .isEqualTo(expected);
        assertThat(parse("a.properties", "db.hosts[0]=a\ndb.city=Zürich\ndb.port: 007"))
                .isEqualTo(expected);
    }

    @Test
    void it_takes_what_spring_takes() {
        assertThat(parse("a.yml", "# nothing\n---\n---\ncors:\n  [/**]: ${ORIGIN:x}\n  1: ${HOME}\nempty:\n"))
                .contains(Map.of("cors[/**]", "${ORIGIN:x}", "cors.1", "${HOME}", "empty", ""));
        assertThat(parse("a.properties", "a=1\n#---\na=2")).containsExactly(Map.of("a", "1"), Map.of("a", "2"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.yml        | a: 1\\n secret: [       | line 2
            a.yml        | a: 1\\na: secret        | line 2, column 1: duplicate property a
            a.yml        | a=secret                | expected a mapping
            a.yml        | a: !secret              | must be quoted
            a.yml        | a: &a [*a]              | nested too deeply
            a.json       | {"a": "secret",}        | line 1
            a.json       | {"a": 1, "a": "secret"} | duplicate property a
            a.json       | {} {}                   | line 1
            a.properties | a=secret\\uZZ           | Malformed
            """)
    void a_malformed_file_is_explained_without_its_values(String key, String text, String reason) {
        assertThatThrownBy(() -> parse(key, text.replace("\\n", "\n")))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContainingAll(key, reason)
                .hasMessageNotContainingAny("secret", "http");
    }

    @Test
    void a_small_file_can_exhaust_neither_the_memory_nor_the_stack() {
        StringBuilder bomb = new StringBuilder("a0: &a0 [x, x]\n");
        for (int level = 1; level < 40; level++) {
            bomb.append("a%d: &a%1$d [*a%d, *a%2$d]\n".formatted(level, level - 1));
        }
        assertThatThrownBy(() -> parse("a.yml", bomb.toString())).isInstanceOf(InvalidConfigException.class);
        assertThatThrownBy(() -> parse("a.yml", "[".repeat(100_000))).isInstanceOf(InvalidConfigException.class);
        assertThatThrownBy(() -> parse("a.json", "{\"a\":".repeat(100_000))).isInstanceOf(InvalidConfigException.class);
    }
}
