package dev.pharos.etcdctl.etcdutl.command;

import dev.pharos.etcdctl.arguments.CommandSyntax;
import dev.pharos.etcdctl.arguments.ParsedArguments;
import dev.pharos.etcdctl.etcdutl.console.ToolContext;

/** A command of {@code etcdutl}. */
public interface EtcdutlCommand {
    CommandSyntax syntax();

    /**
     * Runs the command.
     *
     * @throws dev.pharos.etcdctl.arguments.UsageException if arguments are missing or don't fit
     * @throws dev.pharos.etcdctl.runtime.ExitException if the command fails
     */
    void run(ParsedArguments arguments, ToolContext context);
}
