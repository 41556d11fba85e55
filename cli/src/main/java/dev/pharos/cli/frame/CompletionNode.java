package dev.pharos.cli.frame;

import java.util.List;

/**
 * A command, or a group of commands, for which a shell completes arguments.
 *
 * @param path the name of the program, followed by those of the group and the command
 * @param arguments the possible next arguments: names of subcommands, or values
 * @param flags the flags of the command, without the common ones
 */
public record CompletionNode(List<String> path, List<Choice> arguments, List<Choice> flags) {
    /** A possible completion with its description. */
    public record Choice(String text, String description) {}

    public CompletionNode {
        path = List.copyOf(path);
        arguments = List.copyOf(arguments);
        flags = List.copyOf(flags);
    }

    String joinedPath() {
        return String.join(" ", path);
    }

    boolean isProgram() {
        return path.size() == 1;
    }
}
