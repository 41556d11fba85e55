package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import java.util.function.BiConsumer;

/**
 * A command of {@code etcdutl}.
 *
 * @param action throws a {@code UsageException} if arguments are missing or don't fit, and an {@code ExitException} if
 *     the command fails
 */
public record EtcdutlCommand(CommandSyntax syntax, BiConsumer<ParsedArguments, ToolContext> action) {
    static EtcdutlCommand of(
            String path,
            String arguments,
            String summary,
            BiConsumer<ParsedArguments, ToolContext> action,
            Flag... flags) {
        return new EtcdutlCommand(new CommandSyntax(path, arguments, summary, flags), action);
    }
}
