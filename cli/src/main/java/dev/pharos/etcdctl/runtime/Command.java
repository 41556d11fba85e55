package dev.pharos.etcdctl.runtime;

import dev.pharos.etcdctl.arguments.CommandSyntax;

/** A command of {@code etcdctl} or {@code pharos-discover}. An instance is used once. */
public interface Command {
    CommandSyntax syntax();

    /**
     * Runs the command.
     *
     * @throws ExitException if the command fails
     * @throws InterruptedException if the thread is interrupted
     */
    void run(RunningCommand command) throws InterruptedException;
}
