package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the commands that messages recommend. */
public final class Advice {
    private Advice() {}

    /** Returns a command, from its first words to the end of the line, the parenthesis or the quotation. */
    public static String commandIn(String message, String firstWords) {
        Matcher command =
                Pattern.compile(Pattern.quote(firstWords) + "[^\n)`]*").matcher(message);
        assertThat(command.find()).as("%s in: %s", firstWords, message).isTrue();
        return command.group();
    }
}
