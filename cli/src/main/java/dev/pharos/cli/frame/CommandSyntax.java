package dev.pharos.cli.frame;

import java.util.List;

/**
 * The syntax of a command, from which its help page is made.
 *
 * @param path the name of the command after those of its groups, such as {@code lease grant}
 * @param arguments the arguments as the usage line shows them
 * @param summary what the command does, in one line
 */
public record CommandSyntax(String path, String arguments, String summary, List<Flag> flags) {
    public CommandSyntax(String path, String arguments, String summary, Flag... flags) {
        this(path, arguments, summary, List.of(flags));
    }
}
