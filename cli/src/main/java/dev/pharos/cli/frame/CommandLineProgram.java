package dev.pharos.cli.frame;

import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.FileErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The frame of a command line program that talks to a cluster: buffers its output, runs one command and turns the
 * result into an exit code. An instance is used once, by one thread.
 */
public abstract class CommandLineProgram {
    /** What a shell reports for a program that SIGPIPE ended. */
    private static final int BROKEN_PIPE = 141;

    private final ProcessContext processContext;
    private final OutputBuffer out;
    private final OutputBuffer err;

    protected CommandLineProgram(ProcessContext processContext) {
        this.processContext = processContext;
        this.out = new OutputBuffer(processContext.out());
        this.err = new OutputBuffer(processContext.err());
    }

    protected final OutputBuffer out() {
        return out;
    }

    protected final OutputBuffer err() {
        return err;
    }

    /** Runs the program and returns its exit code. */
    public final int run(List<String> arguments) throws InterruptedException {
        try {
            return execute(arguments);
        } catch (UncheckedIOException brokenPipe) {
            return BROKEN_PIPE;
        }
    }

    /** Finds and runs the command that the arguments name, and returns the exit code. */
    protected abstract int execute(List<String> arguments) throws InterruptedException;

    /**
     * Reports the exception that ended a command, and returns the exit code.
     *
     * @throws RuntimeException the same one, if the program doesn't expect it
     */
    protected abstract int report(RuntimeException failure, Command command, RunningCommand runningCommand)
            throws InterruptedException;

    protected final int run(Command command, ParsedArguments arguments) throws InterruptedException {
        try (RunningCommand runningCommand = new RunningCommand(arguments, processContext, out, err)) {
            int status = ExitCode.ERROR.number();
            try {
                command.run(runningCommand);
                status = ExitCode.SUCCESS.number();
            } catch (IOException failure) {
                status = printError(ExitException.error(FileErrorText.of(failure)));
            } catch (RuntimeException failure) {
                status = report(failure, command, runningCommand);
            } finally {
                // A command that listens for signals keeps the JVM from ending until it has a status.
                runningCommand.finish(status);
            }
            return status;
        }
    }

    /** Prints a page to standard output and returns the exit code for success. */
    protected final int printPage(String page) {
        out.print(page).flush();
        return ExitCode.SUCCESS.number();
    }

    /** Prints the error, unless its text is empty, and returns its exit code. */
    protected final int printError(ExitException exit) {
        out.flush();
        if (!exit.text().isEmpty()) {
            err.line("Error: " + exit.text());
        }
        err.flush();
        return exit.status();
    }
}
