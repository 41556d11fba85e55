package dev.pharos.haproxy.files;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The difference between the lines of two texts. */
public final class LineDiff {
    private static final int CONTEXT = 2;
    /** The time grows with the square of the changes, so beyond this the texts count as wholly different. */
    private static final int MAX_NEW_LINES = 2000;

    /** A line with its number, counted from 1. */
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
        List<String> old = before.lines().toList();
        List<String> fresh = after.lines().toList();
        Set<String> known = Set.copyOf(old);
        if (fresh.stream().filter(line -> !known.contains(line)).count() <= MAX_NEW_LINES) {
            return DiffUtils.diff(old, fresh);
        }
        Patch<String> whole = new Patch<>();
        whole.addDelta(new ChangeDelta<>(new Chunk<>(0, old), new Chunk<>(0, fresh)));
        return whole;
    }
}
