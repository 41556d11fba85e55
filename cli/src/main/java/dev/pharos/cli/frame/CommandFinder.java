package dev.pharos.cli.frame;

import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.runtime.text.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the command in the arguments of a program. Flags may stand before, between and after the names of a command,
 * and a name may be abbreviated as long as it is unambiguous.
 */
public final class CommandFinder {
    /** Commands with at most this edit distance are suggested for an unknown one. */
    private static final int MAX_SUGGESTION_DISTANCE = 2;

    private final String program;
    private final List<String> paths;
    private final List<String> helpTopics;
    private final List<Flag> commonFlags;
    private final Function<String, List<Flag>> groupFlags;

    /**
     * Creates a finder for the commands of one program.
     *
     * @param paths all commands with their groups, such as {@code lease grant}
     * @param helpTopics names that are found like commands, but are not suggested
     * @param commonFlags flags of all commands
     * @param groupFlags flags that all commands of a group have; only called for flags that are not common, because it
     *     may load the classes of these commands
     */
    public CommandFinder(
            String program,
            List<String> paths,
            List<String> helpTopics,
            List<Flag> commonFlags,
            Function<String, List<Flag>> groupFlags) {
        this.program = program;
        this.paths = List.copyOf(paths);
        this.helpTopics = List.copyOf(helpTopics);
        this.commonFlags = List.copyOf(commonFlags);
        this.groupFlags = groupFlags;
    }

    /**
     * The result of a search.
     *
     * @param path a command or a group of commands; empty if there is none
     * @param rest the remaining arguments, in order
     */
    public record Found(String path, List<String> rest) {}

    /**
     * Finds the command that the first arguments name.
     *
     * @throws UsageException if the first name is unknown or ambiguous
     */
    public Found find(List<String> arguments) {
        String path = "";
        List<String> rest = new ArrayList<>(arguments);
        List<String> names = new ArrayList<>(subcommands(path));
        names.addAll(helpTopics);
        int index = nextName(rest, 0, path);
        while (index >= 0 && !names.isEmpty()) {
            Optional<String> name = complete(rest.get(index), names);
            if (name.isEmpty()) {
                if (path.isEmpty()) {
                    throw new UsageException(unknownCommand(rest.get(index)));
                }
                return new Found(path, rest);
            }
            rest.remove(index);
            path = path.isEmpty() ? name.get() : path + " " + name.get();
            names = paths.contains(path) ? List.of() : subcommands(path);
            index = nextName(rest, index, path);
        }
        return new Found(path, rest);
    }

    /** The names that may follow a group; with an empty path, the first names of all commands. */
    public List<String> subcommands(String path) {
        String prefix = path.isEmpty() ? "" : path + " ";
        return paths.stream()
                .filter(each -> each.startsWith(prefix))
                .map(each -> each.substring(prefix.length()))
                .map(rest -> rest.indexOf(' ') < 0 ? rest : rest.substring(0, rest.indexOf(' ')))
                .distinct()
                .toList();
    }

    /** The index of the next argument that is neither a flag nor the value of a flag; -1 if there is none. */
    private int nextName(List<String> arguments, int from, String path) {
        int index = from;
        while (index < arguments.size()) {
            String argument = arguments.get(index);
            if (argument.equals("--")) {
                return -1;
            }
            if (!argument.startsWith("-") || argument.length() == 1) {
                return index;
            }
            index += takesNextArgument(argument, path) ? 2 : 1;
        }
        return -1;
    }

    private boolean takesNextArgument(String argument, String path) {
        if (argument.indexOf('=') >= 0) {
            return false;
        }
        if (argument.startsWith("--")) {
            String name = argument.substring(2);
            return !name.equals("help") && takesValue(path, flag -> flag.name().equals(name));
        }
        return argument.length() == 2
                && argument.charAt(1) != 'h'
                && takesValue(path, flag -> flag.shorthand() == argument.charAt(1));
    }

    /** An unknown flag counts as one with a value. */
    private boolean takesValue(String path, Predicate<Flag> isMeant) {
        return commonFlags.stream()
                .filter(isMeant)
                .findAny()
                .or(() -> groupFlags.apply(path).stream().filter(isMeant).findAny())
                .map(Flag::takesValue)
                .orElse(true);
    }

    private static Optional<String> complete(String abbreviation, List<String> names) {
        if (names.contains(abbreviation)) {
            return Optional.of(abbreviation);
        }
        List<String> matches =
                names.stream().filter(name -> name.startsWith(abbreviation)).toList();
        // etcd's old command "migrate" does something else than "migrate-v2".
        boolean isClear = matches.size() == 1
                && !abbreviation.isEmpty()
                && !matches.get(0).endsWith("-v2");
        return isClear ? Optional.of(matches.get(0)) : Optional.empty();
    }

    private String unknownCommand(String name) {
        StringBuilder text = new StringBuilder("unknown command \"" + name + "\" for \"" + program + "\"");
        String lower = name.toLowerCase(Locale.ROOT);
        List<String> similar = subcommands("").stream()
                .filter(each ->
                        each.startsWith(lower) || TerminalText.editDistance(each, lower) <= MAX_SUGGESTION_DISTANCE)
                .toList();
        if (!similar.isEmpty()) {
            text.append("\n\nDid you mean this?\n");
            similar.forEach(each -> text.append('\t').append(each).append('\n'));
        }
        return text.toString();
    }
}
