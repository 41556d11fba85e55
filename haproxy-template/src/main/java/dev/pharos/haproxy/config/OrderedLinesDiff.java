package dev.pharos.haproxy.config;

import java.util.List;
import java.util.Optional;

/** Compares lists of lines whose order matters. */
final class OrderedLinesDiff {
    private OrderedLinesDiff() {}

    /** Describes the first difference; empty if there is none. */
    static Optional<String> difference(List<String> before, List<String> after) {
        int common = Math.min(before.size(), after.size());
        int place = 0;
        while (place < common && haveSameTokens(before.get(place), after.get(place))) {
            place++;
        }
        if (place == before.size() && place == after.size()) {
            return Optional.empty();
        }
        if (after.size() > before.size()) {
            return Optional.of("`" + after.get(place) + "` is new");
        }
        if (after.size() < before.size()) {
            return Optional.of("`" + before.get(place) + "` is gone");
        }
        return Optional.of("`" + after.get(place) + "` was `" + before.get(place) + "`");
    }

    private static boolean haveSameTokens(String before, String after) {
        return before.equals(after) || LineTokenizer.of(before).equals(LineTokenizer.of(after));
    }
}
