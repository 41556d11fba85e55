package dev.pharos.cli.pharos.operate;

import dev.pharos.runtime.text.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What {@code pharos doctor} has found. Its fields are those of the JSON output. Not thread-safe. */
final class Diagnosis {
    final List<Problem> problems = new ArrayList<>();
    final List<String> checked = new ArrayList<>();
    final List<String> skipped = new ArrayList<>();

    /** The memory plan of the process that responded; its total comes first. */
    final List<MemoryPart> memory = new ArrayList<>();

    /** Further files of the bundle, by name. */
    final transient Map<String, String> files = new TreeMap<>();

    /**
     * Something that needs an operator.
     *
     * @param cause who or what causes it; may be empty, like the command
     */
    record Problem(String code, boolean isCritical, String title, String cause, String step, String command) {}

    void add(String code, boolean isCritical, String title, String cause, Remedy remedy) {
        problems.add(new Problem(code, isCritical, title, cause, remedy.step(), remedy.command()));
    }

    record MemoryPart(String process, String part, long usedBytes, long limitBytes) {}

    /** The next step, and a command for it. */
    record Remedy(String step, String command) {}

    /** @param isComplete false to leave out the causes and commands, which may quote keys and definitions */
    String toText(boolean isComplete) {
        StringBuilder text = new StringBuilder();
        for (Problem problem : problems) {
            line(text, problem.isCritical() ? "CRITICAL  " : "WARNING   ", problem.title());
            // Each endpoint has a line of its own.
            for (String cause : (isComplete ? problem.cause() : "").split("; (?=https?://)", -1)) {
                line(text, "  Cause: ", cause);
            }
            line(text, "  ", problem.step());
            line(text, "  $ ", isComplete ? problem.command() : "");
            text.append('\n');
        }
        describeMemory(text);
        line(text, "Checked: ", String.join("; ", checked));
        skipped.forEach(what -> line(text, "Not checked: ", what));
        return text
                + (problems.isEmpty() ? "No problem found.\n" : TerminalText.count(problems.size(), "problem") + ".\n");
    }

    /** Lists the parts that use a mebibyte or more. The JSON output has all of them. */
    private void describeMemory(StringBuilder text) {
        if (!memory.isEmpty()) {
            String parts = memory.stream()
                    .filter(part -> part.usedBytes() >= 1 << 20 || part.part().equals("total"))
                    .map(part -> part.part() + " " + (part.usedBytes() >> 20) + " of " + (part.limitBytes() >> 20))
                    .collect(Collectors.joining(", "));
            line(text, "Memory of " + memory.get(0).process() + " in MiB (caches are normally full): ", parts);
        }
    }

    private static void line(StringBuilder text, String start, String content) {
        if (!content.isEmpty()) {
            text.append(start).append(TerminalText.line(content)).append('\n');
        }
    }
}
