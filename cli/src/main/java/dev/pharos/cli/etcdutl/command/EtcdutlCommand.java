package dev.pharos.cli.etcdutl.command;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.ParsedArguments;
import dev.pharos.cli.etcdutl.console.ToolContext;

/** A command of {@code etcdutl}. */
public interface EtcdutlCommand {
    CommandSyntax syntax();

    /**
     * Runs the command.
     *
     * @throws dev.pharos.cli.arguments.UsageException if arguments are missing or don't fit
     * @throws dev.pharos.cli.runtime.ExitException if the command fails
     */
    void run(ParsedArguments arguments, ToolContext context);
}
