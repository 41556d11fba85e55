package dev.pharos.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ShellWordsTest {
    @Test
    void a_line_is_split_at_blanks_outside_of_quotes() {
        assertThat(ShellWords.split("  put \"a b\" 'c \"d' e\"f\tg "))
                .containsExactly("put", "a b", "c \"d", "e\"f", "g");
        assertThat(ShellWords.split("put \"a\\n\\\"b\" ''")).containsExactly("put", "a\n\"b", "");
        assertThat(ShellWords.split("   ")).isEmpty();
    }

    @Test
    void an_unclosed_quote_is_ignored() {
        assertThat(ShellWords.split("put 'a b")).containsExactly("put", "a", "b");
        assertThat(ShellWords.split("put \"a b")).containsExactly("put", "a", "b");
    }
}
