package dev.pharos.cli.frame;

import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.runtime.text.ByteTextDuration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A flag of a command.
 *
 * @param shorthand the shorthand, or {@link #NO_SHORTHAND}
 * @param defaultValue the value if the flag isn't set
 */
public record Flag(String name, char shorthand, ValueType type, String defaultValue, String description) {
    /** The type of a flag's value. */
    public enum ValueType {
        STRING("string"),
        /** A comma-separated list; the flag may be repeated. */
        STRINGS("strings"),
        /** Takes a value only after an equals sign. */
        BOOL(""),
        INT("int"),
        UINT("uint"),
        DURATION("duration");

        /** The name of the type on help pages; empty for a switch. */
        private final String label;

        ValueType(String label) {
            this.label = label;
        }
    }

    public static final char NO_SHORTHAND = ' ';

    public static final Flag HELP = bool("help", "print this help").withShorthand('h');

    public static Flag string(String name, String defaultValue, String description) {
        return new Flag(name, NO_SHORTHAND, ValueType.STRING, defaultValue, description);
    }

    public static Flag strings(String name, String defaultValue, String description) {
        return new Flag(name, NO_SHORTHAND, ValueType.STRINGS, defaultValue, description);
    }

    public static Flag integer(String name, String defaultValue, String description) {
        return new Flag(name, NO_SHORTHAND, ValueType.INT, defaultValue, description);
    }

    public static Flag unsigned(String name, String defaultValue, String description) {
        return new Flag(name, NO_SHORTHAND, ValueType.UINT, defaultValue, description);
    }

    /** A switch that is off by default. */
    public static Flag bool(String name, String description) {
        return new Flag(name, NO_SHORTHAND, ValueType.BOOL, "false", description);
    }

    public static Flag duration(String name, String defaultValue, String description) {
        return new Flag(name, NO_SHORTHAND, ValueType.DURATION, defaultValue, description);
    }

    public Flag withShorthand(char newShorthand) {
        return new Flag(name, newShorthand, type, defaultValue, description);
    }

    public Flag withDefault(String newDefault) {
        return new Flag(name, shorthand, type, newDefault, description);
    }

    /** Whether the next argument is its value, unless the value follows an equals sign. */
    public boolean takesValue() {
        return type != ValueType.BOOL;
    }

    /**
     * Checks a value.
     *
     * @throws UsageException if the flag can't have this value
     */
    public void check(String value) {
        try {
            switch (type) {
                case INT -> GoNumberParser.parseIntOfAnyBase(value);
                case UINT -> GoNumberParser.parseUint(value, 10);
                case BOOL -> GoNumberParser.parseBool(value);
                case DURATION -> ByteTextDuration.parse(value);
                case STRING, STRINGS -> {}
            }
        } catch (IllegalArgumentException invalid) {
            String names = shorthand == NO_SHORTHAND ? "--" + name : "-" + shorthand + ", --" + name;
            throw new UsageException(
                    "invalid argument \"" + value + "\" for \"" + names + "\" flag: " + invalid.getMessage(), invalid);
        }
    }

    /** Formats flags for a help page: one line for each, with its type, summary and default value. */
    public static String help(List<Flag> flags) {
        int width =
                flags.stream().mapToInt(flag -> flag.signature().length()).max().orElse(0);
        StringBuilder lines = new StringBuilder();
        for (Flag flag : flags) {
            lines.append(flag.signature())
                    .append(" ".repeat(width - flag.signature().length() + 3));
            lines.append(flag.description).append(flag.defaultText()).append('\n');
        }
        return lines.toString();
    }

    /** Like {@link #help}, in alphabetical order and with {@link #HELP}. */
    public static String sortedHelp(List<Flag> flags) {
        List<Flag> all = new ArrayList<>(flags);
        all.add(HELP);
        all.sort(Comparator.comparing(Flag::name));
        return help(all);
    }

    private String signature() {
        String letter = shorthand == NO_SHORTHAND ? "    " : "-" + shorthand + ", ";
        return "  " + letter + "--" + name + (type.label.isEmpty() ? "" : " " + type.label);
    }

    /** Empty if the default is the zero value of the type. */
    private String defaultText() {
        return switch (type) {
            case STRING -> defaultValue.isEmpty() ? "" : " (default \"" + defaultValue + "\")";
            case STRINGS -> defaultValue.isEmpty() ? "" : " (default [" + defaultValue + "])";
            case BOOL -> defaultValue.equals("false") ? "" : " (default " + defaultValue + ")";
            case INT, UINT -> defaultValue.equals("0") ? "" : " (default " + defaultValue + ")";
            case DURATION -> " (default " + defaultValue + ")";
        };
    }
}
