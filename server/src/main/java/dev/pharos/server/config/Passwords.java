package dev.pharos.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Keeps the passwords in options out of the log and out of error messages. */
final class Passwords {
    private static final String HIDDEN = "(hidden)";
    private static final Pattern IN_URL = Pattern.compile("(:(?://)?+)\\S+(?=@)");

    /** A comma only ends an item if another URL follows; otherwise it may be a part of a password. */
    private static final Pattern NEXT_URL = Pattern.compile("(?=,[^,\\s]*://)");

    private Passwords() {}

    /** Hides everything from {@code ://}, or else from the colon, to the last {@code @} in each URL in a string. */
    static String hideInUrls(String text) {
        String safe = NEXT_URL.splitAsStream(text)
                .map(item -> IN_URL.matcher(item).replaceAll("$1" + HIDDEN))
                .collect(Collectors.joining());
        // The URL parser mistakes a password, up to its first slash, for a port, and quotes it in the error.
        return safe.equals(text) ? text : safe.replaceAll("invalid port \"\\S*\"", "invalid port");
    }

    /** Returns the value of a flag as it may be logged. */
    static String hide(String flag, String value) {
        if (flag.endsWith("-password")) {
            return HIDDEN;
        }
        return flag.endsWith("-user") ? value.replaceFirst("(?s):.*", ":" + HIDDEN) : hideInUrls(value);
    }

    /** Returns a command line as it may be logged. */
    static List<String> hide(List<String> arguments) {
        List<String> safe = new ArrayList<>();
        String previous = "";
        for (String argument : arguments) {
            String word = previous.startsWith("-") && !previous.contains("=") ? hide(previous, argument) : argument;
            String[] parts = word.split("=", 2);
            safe.add(parts.length == 2 ? parts[0] + "=" + hide(parts[0], parts[1]) : hideInUrls(word));
            previous = argument;
        }
        return safe;
    }
}
