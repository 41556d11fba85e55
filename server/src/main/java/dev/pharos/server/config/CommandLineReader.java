package dev.pharos.server.config;

import dev.pharos.wire.internal.GoStrings;
import java.util.List;

/** Reads command-line arguments by the rules of Go's {@code flag} package. */
final class CommandLineReader {
    private final FlagTable table;
    private final List<String> arguments;
    private final OptionValues values;
    private int next;
    private String hint = "";

    CommandLineReader(FlagTable table, List<String> arguments, OptionValues values) {
        this.table = table;
        this.arguments = arguments;
        this.values = values;
    }

    /**
     * Reads up to the first argument that is not a flag. Returns false if a flag asks for the help text instead.
     *
     * @throws InvalidOptionException if a flag is unknown or its value is invalid
     */
    boolean read() {
        while (next < arguments.size()) {
            String argument = arguments.get(next);
            if (argument.length() < 2 || argument.charAt(0) != '-') {
                return true;
            }
            next++;
            if (argument.equals("--")) {
                return true;
            }
            String body = argument.substring(argument.startsWith("--") ? 2 : 1);
            if (body.isEmpty() || body.startsWith("-") || body.startsWith("=")) {
                throw new InvalidOptionException("bad flag syntax: " + argument);
            }
            if (!readFlag(body)) {
                return false;
            }
        }
        return true;
    }

    /** The arguments after the last flag. */
    List<String> remainingArguments() {
        return arguments.subList(next, arguments.size());
    }

    /**
     * A hint for correcting the flag that caused an {@link InvalidOptionException}, as a line of text. Empty if the
     * usage text is sufficient.
     */
    String hint() {
        return hint;
    }

    private boolean readFlag(String body) {
        int equals = body.indexOf('=');
        String name = equals < 0 ? body : body.substring(0, equals);
        FlagType flagType = table.type(name).orElse(null);
        if (flagType == null) {
            if (name.equals("h") || name.equals("help")) {
                return false;
            }
            throw new InvalidOptionException("flag provided but not defined: -" + name);
        }
        if (equals >= 0) {
            set(name, flagType, body.substring(equals + 1));
        } else if (flagType.isBoolean()) {
            set(name, flagType, "true");
        } else if (next < arguments.size()) {
            set(name, flagType, arguments.get(next++));
        } else {
            throw new InvalidOptionException("flag needs an argument: -" + name);
        }
        return true;
    }

    private void set(String name, FlagType flagType, String value) {
        try {
            values.set(name, value);
        } catch (InvalidOptionException e) {
            if (flagType == FlagType.URLS && !value.contains("://")) {
                hint = "The URL needs a scheme: --" + name + " http://" + value + "\n";
            }
            String what = flagType == FlagType.BOOL ? " for -" : " for flag -";
            String problem = flagType == FlagType.BOOL ? "invalid boolean value " : "invalid value ";
            throw new InvalidOptionException(problem + GoStrings.quote(value) + what + name + ": " + e.text());
        }
    }
}
