package dev.pharos.runtime.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class GoStringLiteralsTest {
    @Test
    void printable_text_is_not_escaped() {
        assertThat(GoStringLiterals.quote("a b")).isEqualTo("\"a b\"");
        String umlaut = ByteText.ofUnicode("\u00e4\u65e5\ud83d\ude00");
        assertThat(GoStringLiterals.quote(umlaut)).isEqualTo("\"" + umlaut + "\"");
    }

    @Test
    void everything_else_is_escaped() {
        assertThat(GoStringLiterals.quote("\"\\\n\t\r\b\f\u0007\u000b")).isEqualTo("\"\\\"\\\\\\n\\t\\r\\b\\f\\a\\v\"");
        assertThat(GoStringLiterals.quote("\0\u001f\u007f")).isEqualTo("\"\\x00\\x1f\\x7f\"");
        assertThat(GoStringLiterals.quote(ByteText.ofUnicode("\u00a0\u200b\ufeff")))
                .isEqualTo("\"\\u00a0\\u200b\\ufeff\"");
    }

    @Test
    void invalid_bytes_are_escaped() {
        assertThat(GoStringLiterals.quote("\u00ff\u00c3")).isEqualTo("\"\\xff\\xc3\"");
        // A surrogate, something too long, and a code point beyond the last.
        assertThat(GoStringLiterals.quote("\u00ed\u00a0\u0080")).isEqualTo("\"\\xed\\xa0\\x80\"");
        assertThat(GoStringLiterals.quote("\u00c0\u0080")).isEqualTo("\"\\xc0\\x80\"");
        assertThat(GoStringLiterals.quote("\u00f4\u0090\u0080\u0080")).isEqualTo("\"\\xf4\\x90\\x80\\x80\"");
    }

    @Test
    void unquote_reverses_quote() {
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < 256; i++) {
            all.append((char) i);
        }
        all.append(ByteText.ofUnicode("\u00e4\u200b\ud83d\ude00"));
        assertThat(GoStringLiterals.unquote(GoStringLiterals.quote(all.toString())))
                .contains(all.toString());
        assertThat(GoStringLiterals.unquote("\"\\101\\u00e4\"")).contains("A" + ByteText.ofUnicode("\u00e4"));
    }

    @Test
    void invalid_literals_are_rejected() {
        for (String wrong : List.of(
                "", "\"", "a", "\"a", "\"a\"b\"", "\"\\\"", "\"\\q\"", "\"\\x1\"", "\"\\ud800\"", "\"\\777\"")) {
            assertThat(GoStringLiterals.unquote(wrong)).as(wrong).isEmpty();
        }
    }
}
