package dev.pharos.runtime.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class JsonEscapingTest {
    @Test
    void all_variants_escape_what_json_requires_and_keep_surrogate_pairs() {
        String emoji = Character.toString(0x1f600);
        for (JsonEscaping escaping : JsonEscaping.values()) {
            assertThat(escaping.quote("\"\\\n\r\t\u0001" + emoji))
                    .isEqualTo("\"\\\"\\\\\\n\\r\\t\\u0001" + emoji + '"');
        }
    }

    @Test
    void each_variant_has_its_own_further_escapes() {
        String text = "\b<\u007f\ud800";
        assertThat(JsonEscaping.MINIMAL.quote(text)).isEqualTo("\"\\u0008<\u007f\ud800\"");
        assertThat(JsonEscaping.SERVER_LOG.quote(text)).isEqualTo("\"\\u0008<\u007f\\ufffd\"");
        assertThat(JsonEscaping.TOOL_LOG.quote(text)).isEqualTo("\"\\u0008<\\u007f\ud800\"");
        assertThat(JsonEscaping.GO.quote(text)).isEqualTo("\"\\b\\u003c\u007f\ud800\"");
    }
}
