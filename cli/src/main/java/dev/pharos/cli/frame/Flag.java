package dev.pharos.cli.frame;

import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.runtime.text.ByteTextDuration;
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

        private final String label;

        ValueType(String word) {
            this.label = word;
        }

        /** The name of the type on help pages; empty for a switch. */
        String label() {
            return label;
        }
    }

    public static final char NO_SHORTHAND = ' ';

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

    /** Formats flags for a help page. */
    public static final class FlagHelp {
        private FlagHelp() {}

        /** One line for each flag, with its type, summary and default value. */
        public static String of(List<Flag> flags) {
            List<String> signatures = flags.stream().map(FlagHelp::signature).toList();
            int width = signatures.stream().mapToInt(String::length).max().orElse(0);
            StringBuilder lines = new StringBuilder();
            for (int i = 0; i < signatures.size(); i++) {
                lines.append(signatures.get(i))
                        .append(" ".repeat(width - signatures.get(i).length() + 3));
                lines.append(flags.get(i).description())
                        .append(defaultText(flags.get(i)))
                        .append('\n');
            }
            return lines.toString();
        }

        private static String signature(Flag flag) {
            String letter = flag.shorthand() == Flag.NO_SHORTHAND ? "    " : "-" + flag.shorthand() + ", ";
            String word = flag.type().label();
            return "  " + letter + "--" + flag.name() + (word.isEmpty() ? "" : " " + word);
        }

        /** Empty if the default is the zero value of the type. */
        private static String defaultText(Flag flag) {
            String value = flag.defaultValue();
            return switch (flag.type()) {
                case STRING -> value.isEmpty() ? "" : " (default \"" + value + "\")";
                case STRINGS -> value.isEmpty() ? "" : " (default [" + value + "])";
                case BOOL -> value.equals("false") ? "" : " (default " + value + ")";
                case INT, UINT -> value.equals("0") ? "" : " (default " + value + ")";
                case DURATION -> " (default " + value + ")";
            };
        }
    }
}
