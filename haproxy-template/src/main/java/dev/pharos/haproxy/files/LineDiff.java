package dev.pharos.haproxy.files;

import java.util.ArrayList;
import java.util.List;

/**
 * The shortest line diff of two texts (Myers, An O(ND) Difference Algorithm). Texts with more than {@value #MAX_STEPS}
 * differences are treated as completely different, to limit the memory.
 */
public final class LineDiff {
    private static final int MAX_STEPS = 2000;
    private static final int CONTEXT = 2;

    private final String[] before;
    private final String[] after;
    private final boolean[] stays;
    private final boolean[] stayed;

    /**
     * A line of a text.
     *
     * @param number counted from 1
     */
    public record Line(int number, String text) {}

    private LineDiff(String before, String after) {
        this.before = before.lines().toArray(String[]::new);
        this.after = after.lines().toArray(String[]::new);
        this.stays = new boolean[this.before.length];
        this.stayed = new boolean[this.after.length];
    }

    private static LineDiff between(String before, String after) {
        LineDiff difference = new LineDiff(before, after);
        difference.matchEnds();
        return difference;
    }

    /** Returns the lines that are only in the second text. */
    public static List<Line> added(String before, String after) {
        LineDiff difference = between(before, after);
        List<Line> lines = new ArrayList<>();
        for (int i = 0; i < difference.after.length; i++) {
            if (!difference.stayed[i]) {
                lines.add(new Line(i + 1, difference.after[i]));
            }
        }
        return lines;
    }

    /**
     * Returns a readable diff: removed lines start with a minus, added ones with a plus, and some context surrounds
     * them.
     */
    public static List<String> show(String before, String after) {
        List<String> all = between(before, after).merge();
        List<String> shown = new ArrayList<>();
        int last = -1;
        for (int i = 0; i < all.size(); i++) {
            if (isNearChange(all, i)) {
                if (last != i - 1) {
                    shown.add("...");
                }
                shown.add(all.get(i));
                last = i;
            }
        }
        return shown;
    }

    private static boolean isNearChange(List<String> lines, int at) {
        return lines.subList(Math.max(0, at - CONTEXT), Math.min(lines.size(), at + CONTEXT + 1)).stream()
                .anyMatch(line -> line.charAt(0) != ' ');
    }

    private List<String> merge() {
        List<String> all = new ArrayList<>();
        int j = 0;
        for (int i = 0; i < before.length; i++) {
            if (!stays[i]) {
                all.add("-" + before[i]);
                continue;
            }
            for (; !stayed[j]; j++) {
                all.add("+" + after[j]);
            }
            all.add(" " + after[j++]);
        }
        for (; j < after.length; j++) {
            all.add("+" + after[j]);
        }
        return all;
    }

    private void matchEnds() {
        int start = 0;
        while (start < before.length && start < after.length && before[start].equals(after[start])) {
            match(start, start);
            start++;
        }
        int length = before.length;
        int others = after.length;
        while (length > start && others > start && before[length - 1].equals(after[others - 1])) {
            match(--length, --others);
        }
        match(start, length - start, others - start);
    }

    private void match(int here, int there) {
        stays[here] = true;
        stayed[there] = true;
    }

    /**
     * Finds the shortest edit script: extends the furthest paths by one step until one reaches the end of both texts.
     */
    private void match(int start, int length, int others) {
        int max = Math.min(length + others, MAX_STEPS);
        int[] furthest = new int[2 * max + 2];
        List<int[]> history = new ArrayList<>();
        for (int steps = 0; steps <= max; steps++) {
            history.add(furthest.clone());
            for (int k = -steps; k <= steps; k += 2) {
                int x = isDown(furthest, k, steps, max) ? furthest[max + k + 1] : furthest[max + k - 1] + 1;
                while (x < length && x - k < others && before[start + x].equals(after[start + x - k])) {
                    x++;
                }
                furthest[max + k] = x;
                if (x >= length && x - k >= others) {
                    backtrack(start, length, others, history);
                    return;
                }
            }
        }
    }

    private static boolean isDown(int[] furthest, int k, int steps, int max) {
        return k == -steps || (k != steps && furthest[max + k - 1] < furthest[max + k + 1]);
    }

    private void backtrack(int start, int length, int others, List<int[]> history) {
        int x = length;
        int y = others;
        for (int steps = history.size() - 1; steps >= 0; steps--) {
            int[] furthest = history.get(steps);
            int max = (furthest.length - 2) / 2;
            int k = x - y;
            int from = isDown(furthest, k, steps, max) ? k + 1 : k - 1;
            int fromX = steps == 0 ? 0 : furthest[max + from];
            int fromY = steps == 0 ? 0 : fromX - from;
            while (x > fromX && y > fromY) {
                match(start + --x, start + --y);
            }
            x = fromX;
            y = fromY;
        }
    }
}
