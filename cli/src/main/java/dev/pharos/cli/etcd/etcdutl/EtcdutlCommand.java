package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ParsedArguments;

/** A command of {@code etcdutl}. */
public interface EtcdutlCommand {
    CommandSyntax syntax();

    /**
     * Runs the command.
     *
     * @throws dev.pharos.cli.frame.ArgumentParser.UsageException if arguments are missing or don't fit
     * @throws dev.pharos.runtime.process.ExitException if the command fails
     */
    void run(ParsedArguments arguments, ToolContext context);
}
