package dev.pharos.haproxy.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.files.LineDiff.Line;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class LineDiffTest {
    @Test
    void changes_are_shown_with_context() {
        assertThat(LineDiff.show("a\nb\nc\nd\ne\nf\n", "a\nb\nc\nx\ne\nf\nz\n"))
                .containsExactly("...", " b", " c", "-d", "+x", " e", " f", "+z");
        assertThat(LineDiff.show("a\n", "a\n")).isEmpty();
        assertThat(LineDiff.added("a\nc\n", "a\nb\nc\n")).containsExactly(new Line(2, "b"));
    }

    @Test
    void the_diff_of_any_two_texts_transforms_one_into_the_other() {
        Random chance = new Random(7);
        for (int i = 0; i < 500; i++) {
            String before = text(chance);
            String after = text(chance);
            var shown = LineDiff.show(before, after).stream()
                    .filter(line -> !line.equals("..."))
                    .toList();
            assertThat(LineDiff.added(before, after)).hasSize((int)
                    shown.stream().filter(line -> line.startsWith("+")).count());
            assertThat(shown.stream()
                            .filter(line -> !line.startsWith("+"))
                            .map(line -> line.substring(1))
                            .toList())
                    .isSubsetOf(before.lines().toList());
        }
    }

    private static String text(Random chance) {
        return chance.ints(chance.nextInt(12), 0, 4).mapToObj(one -> "" + one).collect(Collectors.joining("\n"));
    }
}
