package dev.pharos.cli.frame;

import java.util.ArrayList;
import java.util.List;

/** Separates flags from positional arguments, which may be mixed up to {@code --}. */
public final class ArgumentScanner {
    private static final String DASHES = "--";

    /** Handles the flags in one notation. */
    @FunctionalInterface
    public interface FlagReader {
        /** Reads an argument that begins with a dash, and returns how many of the following arguments belong to it. */
        int read(String argument, List<String> following);
    }

    /**
     * The arguments that are neither flags nor their values.
     *
     * @param countAfterDashes how many of them stood after {@code --}; -1 without it
     */
    public record Positional(List<String> arguments, int countAfterDashes) {}

    private ArgumentScanner() {}

    /** Passes the flags to a reader, in their order, and returns the other arguments. */
    public static Positional scan(List<String> arguments, FlagReader flags) {
        List<String> positional = new ArrayList<>();
        int next = 0;
        while (next < arguments.size()) {
            String argument = arguments.get(next);
            next++;
            List<String> rest = arguments.subList(next, arguments.size());
            if (argument.equals(DASHES)) {
                positional.addAll(rest);
                return new Positional(positional, rest.size());
            } else if (isFlag(argument)) {
                next += flags.read(argument, rest);
            } else {
                positional.add(argument);
            }
        }
        return new Positional(positional, -1);
    }

    /** A dash alone is positional. */
    public static boolean isFlag(String argument) {
        return argument.length() > 1 && argument.startsWith("-");
    }
}
