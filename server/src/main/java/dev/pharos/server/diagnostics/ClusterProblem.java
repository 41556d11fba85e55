package dev.pharos.server.diagnostics;

import dev.pharos.runtime.text.TerminalText;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A problem in the cluster that needs an operator's attention.
 *
 * @param isCritical whether clients are affected already
 * @param details the values for the placeholders in the texts of its kind; clients may have chosen some of them
 */
public record ClusterProblem(ProblemKind kind, boolean isCritical, Map<String, Object> details) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    public static ClusterProblem warning(ProblemKind kind, Map<String, Object> details) {
        return new ClusterProblem(kind, false, details);
    }

    /** Replaces the placeholders in a string with the details. */
    public String fill(String text) {
        return fill(text, TerminalText::line);
    }

    /** Returns the command for the next step; empty if it needs a detail that is missing. */
    public String command() {
        boolean isComplete =
                PLACEHOLDER.matcher(kind.command()).results().allMatch(name -> details.containsKey(name.group(1)));
        return isComplete ? fill(kind.command(), detail -> TerminalText.shellWord(TerminalText.line(detail))) : "";
    }

    private String fill(String text, UnaryOperator<String> escape) {
        return PLACEHOLDER
                .matcher(text)
                .replaceAll(name -> Matcher.quoteReplacement(escape.apply(String.valueOf(details.get(name.group(1))))));
    }
}
