package dev.pharos.haproxy.files;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.Patch;
import java.util.ArrayList;
import java.util.List;

/** The difference between the lines of two texts. */
public final class LineDiff {
    private static final int CONTEXT = 2;

    /** @param number counted from 1 */
    public record Line(int number, String text) {}

    private LineDiff() {}

    /** Returns the lines that are only in the second text. */
    public static List<Line> added(String before, String after) {
        List<Line> added = new ArrayList<>();
        for (AbstractDelta<String> change : compare(before, after).getDeltas()) {
            int number = change.getTarget().getPosition();
            for (String line : change.getTarget().getLines()) {
                added.add(new Line(++number, line));
            }
        }
        return added;
    }

    /** Returns a unified diff without its heading; empty if the texts have the same lines. */
    public static List<String> show(String before, String after) {
        return UnifiedDiffUtils.generateUnifiedDiff("", "", before.lines().toList(), compare(before, after), CONTEXT)
                .stream()
                .skip(2)
                .toList();
    }

    private static Patch<String> compare(String before, String after) {
        return DiffUtils.diff(before.lines().toList(), after.lines().toList());
    }
}
