package dev.pharos.runtime.text;

import dev.pharos.wire.internal.platform.Shell;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Makes text safe for terminals and logs. Names and attributes come from services, which could otherwise send escape
 * sequences to an operator's terminal or forge lines. Output applies these methods where it is written, so commands
 * need not know which parts of their text are untrusted.
 */
public final class TerminalText {
    private static final int CHARS_PER_TYPO = 5;
    private static final Pattern CONTROL = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");
    private static final Pattern CONTROL_IN_LINES = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}&&[^\\n\\t]]");

    private TerminalText() {}

    /** Returns a number with a regular noun, such as "1 key" or "2 keys". */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Replaces each control character with a question mark, including line breaks. */
    public static String line(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }

    /** Replaces each control character with a question mark, except for line feeds and tabs. */
    public static String lines(String text) {
        return CONTROL_IN_LINES.matcher(text).replaceAll("?");
    }

    /**
     * Quotes a word for the shell if necessary. Operators paste commands, so a name must not be able to inject a
     * command.
     */
    public static String shellWord(String word) {
        return Shell.ofThisSystem().get(0).word(word);
    }

    /** Lists the first of some names in one line, as in {@code a, b and 3 more}. */
    public static String firstOf(List<String> names, int limit) {
        return line(String.join(", ", names.subList(0, Math.min(limit, names.size()))))
                + (names.size() > limit ? " and " + (names.size() - limit) + " more" : "");
    }

    /** Escapes the control characters that JSON allows in strings, which leaves the value of the JSON unchanged. */
    public static String json(String json) {
        return CONTROL_IN_LINES
                .matcher(json)
                .replaceAll(found -> found.group()
                        .chars()
                        .mapToObj(unit -> "\\\\u%04x".formatted(unit))
                        .collect(Collectors.joining()));
    }

    /** Returns the known name that an unknown one is so close to that it is probably a misspelling. */
    public static Optional<String> findIntended(String name, Collection<String> known) {
        String lower = name.toLowerCase(Locale.ROOT);
        return known.contains(name)
                ? Optional.empty()
                : known.stream()
                        .filter(each -> editDistance(each, lower) <= each.length() / CHARS_PER_TYPO)
                        .min(Comparator.naturalOrder());
    }

    /** Returns the Levenshtein distance, with which a message can suggest the word that was meant. */
    public static int editDistance(String one, String other) {
        int[] row = new int[other.length() + 1];
        for (int j = 0; j < row.length; j++) {
            row[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int substitution = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(substitution, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[other.length()];
    }
}
