package dev.pharos.cli.pharos.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.Patch;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The difference between two states of a folder. */
record ConfigDiff(Map<String, Bytes> before, Map<String, Bytes> after) {
    private static final int CONTEXT_LINES = 3;
    private static final int MAX_LINES = 4000;

    List<String> keys() {
        return ConfigVersion.differences(before, after);
    }

    private String action(String key) {
        return !before.containsKey(key) ? "added" : after.containsKey(key) ? "changed" : "deleted";
    }

    private static List<String> lines(@Nullable Bytes content) {
        return content == null ? List.of() : content.toUtf8().lines().toList();
    }

    private String unified(String key) {
        List<String> old = lines(before.get(key));
        List<String> next = lines(after.get(key));
        // The usual algorithm is easier to read, but needs quadratic memory.
        Patch<String> patch = old.size() + next.size() < MAX_LINES
                ? DiffUtils.diff(old, next)
                : DiffUtils.diff(old, next, new MyersDiffWithLinearSpace<>());
        List<String> hunks = UnifiedDiffUtils.generateUnifiedDiff("", "", old, patch, CONTEXT_LINES);
        return hunks.stream()
                .skip(2)
                .map(line -> TerminalText.line(line.replace("\t", "    ").replace("\uFEFF", "")) + "\n")
                .collect(Collectors.joining());
    }

    String text() {
        StringBuilder text = new StringBuilder();
        for (String key : keys()) {
            String hunks = unified(key);
            text.append("=== " + TerminalText.line(key) + " (" + action(key)
                            + (hunks.isEmpty() && action(key).equals("changed") ? ", only in the ends of lines" : "")
                            + ")\n")
                    .append(hunks);
        }
        Map<String, Long> counts = keys().stream().collect(Collectors.groupingBy(this::action, Collectors.counting()));
        return counts.isEmpty()
                ? "There is no difference.\n"
                : text + "Files: " + counts.getOrDefault("added", 0L) + " added, " + counts.getOrDefault("changed", 0L)
                        + " changed, " + counts.getOrDefault("deleted", 0L) + " deleted.\n";
    }

    JsonObject toJson() {
        JsonArray changes = new JsonArray();
        for (String key : keys()) {
            JsonObject change = new JsonObject();
            change.addProperty("key", key);
            change.addProperty("action", action(key));
            change.addProperty("diff", unified(key));
            changes.add(change);
        }
        JsonObject json = new JsonObject();
        json.add("changes", changes);
        return json;
    }
}
