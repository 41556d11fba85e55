package dev.pharos.haproxy.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.files.LineDiff.Line;
import org.junit.jupiter.api.Test;

final class LineDiffTest {
    @Test
    void changes_are_shown_with_context() {
        assertThat(LineDiff.show("a\nb\nc\nd\ne\nf\n", "a\nb\nc\nx\ne\nf\nz\n"))
                .containsExactly("@@ -2,5 +2,6 @@", " b", " c", "-d", "+x", " e", " f", "+z");
        assertThat(LineDiff.show("a\n", "a\n")).isEmpty();
        assertThat(LineDiff.added("a\nc\n", "a\nb\nc\n")).containsExactly(new Line(2, "b"));
    }
}
