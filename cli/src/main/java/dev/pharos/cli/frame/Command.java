package dev.pharos.cli.frame;

import dev.pharos.runtime.process.ExitException;
import java.util.List;

/** A command of {@code etcdctl} or {@code pharos services}. An instance is used once. */
public interface Command {
    CommandSyntax syntax();

    /** Rewrites the spellings of arguments that the syntax can't express. */
    default List<String> normalize(List<String> arguments) {
        return arguments;
    }

    /**
     * Runs the command.
     *
     * @throws ExitException if the command fails
     * @throws InterruptedException if the thread is interrupted
     */
    void run(RunningCommand command) throws InterruptedException;

    /** What a command does; see {@link Command#run}. */
    interface Action {
        void run(RunningCommand command) throws InterruptedException;
    }

    static Command of(CommandSyntax syntax, Action action) {
        return new Command() {
            @Override
            public CommandSyntax syntax() {
                return syntax;
            }

            @Override
            public void run(RunningCommand command) throws InterruptedException {
                action.run(command);
            }
        };
    }
}
