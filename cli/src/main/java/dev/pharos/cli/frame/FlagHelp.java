package dev.pharos.cli.frame;

import java.util.List;

/** Formats flags for a help page. */
public final class FlagHelp {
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
