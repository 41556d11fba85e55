package dev.pharos.cli.frame;

import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.internal.platform.OperatingSystem;
import dev.pharos.wire.internal.platform.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** Starts other programs, which write to the standard output and standard error of this one. */
public final class ChildProcess {
    private ChildProcess() {}

    /**
     * Runs a program without input and returns its exit code.
     *
     * @throws ExitException if it can't be started
     */
    public static int run(RunningCommand runningCommand, List<String> command, Map<String, String> variables)
            throws InterruptedException {
        return startWithoutInput(runningCommand, command, variables).waitFor();
    }

    /**
     * Starts a program without input, with further environment variables.
     *
     * @throws ExitException if it can't be started
     */
    public static Process startWithoutInput(
            RunningCommand runningCommand, List<String> command, Map<String, String> variables) {
        ProcessBuilder builder = prepare(runningCommand, command).redirectInput(OperatingSystem.nullDevice());
        variables.forEach((name, value) -> builder.environment().put(name, RawProcessArguments.encodeForChild(value)));
        return start(builder, command.get(0));
    }

    /**
     * Starts a program, which inherits standard input.
     *
     * @throws ExitException if it can't be started
     */
    public static Process start(RunningCommand runningCommand, List<String> command) {
        return start(prepare(runningCommand, command), command.get(0));
    }

    private static ProcessBuilder prepare(RunningCommand runningCommand, List<String> command) {
        runningCommand.out().flush();
        runningCommand.err().flush();
        List<String> words =
                command.stream().map(RawProcessArguments::encodeForChild).toList();
        ProcessBuilder builder = Processes.builderFor(words).inheritIO();
        // If the launcher has replaced LC_ALL for this JVM, the user's command gets the original value back.
        String original = System.getProperty("pharos.original-lc-all");
        if (original != null) {
            builder.environment().compute("LC_ALL", (name, replaced) -> original.isEmpty() ? null : original);
        }
        return builder;
    }

    private static Process start(ProcessBuilder builder, String name) {
        try {
            return builder.start();
        } catch (IOException unknown) {
            throw ExitException.error(reason(name));
        }
    }

    private static String reason(String name) {
        if (name.contains("/")) {
            String why =
                    Files.exists(RawProcessArguments.path(name)) ? "permission denied" : "no such file or directory";
            return "fork/exec " + name + ": " + why;
        }
        return "exec: " + GoStringLiterals.quote(name) + ": executable file not found in $PATH";
    }
}
