package dev.pharos.cli.frame;

import dev.pharos.runtime.process.ExitException;
import java.io.IOException;
import java.util.List;

/** A command of {@code etcdctl} or {@code pharos}. An instance is used once. */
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
     * @throws IOException if a file can't be used; the program reports it like an {@link ExitException}
     * @throws InterruptedException if the thread is interrupted
     */
    void run(RunningCommand command) throws IOException, InterruptedException;

    /** What a command does; see {@link Command#run}. */
    interface Action {
        void run(RunningCommand command) throws IOException, InterruptedException;
    }

    static Command of(String path, String arguments, String summary, Action action, Flag... flags) {
        return of(new CommandSyntax(path, arguments, summary, flags), action);
    }

    static Command of(CommandSyntax syntax, Action action) {
        return new Command() {
            @Override
            public CommandSyntax syntax() {
                return syntax;
            }

            @Override
            public void run(RunningCommand command) throws IOException, InterruptedException {
                action.run(command);
            }
        };
    }
}
