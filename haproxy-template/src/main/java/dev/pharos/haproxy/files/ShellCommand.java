package dev.pharos.haproxy.files;

import dev.pharos.wire.internal.platform.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A shell command with a timeout. After the timeout it is killed together with its child processes. Only the first
 * {@value #MAX_BYTES} bytes of its output are kept.
 */
public record ShellCommand(String line, Duration timeout) {
    private static final int MAX_BYTES = 16 * 1024;

    /** The exit code of a shell that doesn't find a program. */
    private static final int NOT_FOUND = 127;

    /** Returns a command with a timeout of 30 seconds. */
    public static ShellCommand of(String line) {
        return new ShellCommand(line, Duration.ofSeconds(30));
    }

    /**
     * Runs the command and waits until it has ended. All failures are returned as a result that isn't accepted, with
     * the reason as its output.
     */
    public CommandResult run() throws InterruptedException {
        Process process;
        try {
            process = new ProcessBuilder(Processes.inShell(line))
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
        } catch (IOException failure) {
            return new CommandResult(false, "cannot start the command: " + failure.getMessage());
        }
        CompletableFuture<String> output = CompletableFuture.supplyAsync(() -> readOutput(process.getInputStream()));
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return new CommandResult(
                        false, "the command timed out after " + timeout.toSeconds() + " seconds: " + line);
            }
            // A background process of the command may keep the pipe open.
            String printed = output.completeOnTimeout("", 1, TimeUnit.SECONDS).join();
            return new CommandResult(
                    process.exitValue() == 0,
                    printed.strip() + (process.exitValue() == NOT_FOUND ? "; install it, or give its full path" : ""));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static String readOutput(InputStream in) {
        try (in) {
            String beginning = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            in.transferTo(java.io.OutputStream.nullOutputStream());
            return beginning;
        } catch (IOException ended) {
            return "";
        }
    }

    /**
     * The result of a shell command.
     *
     * @param output the output, including warnings
     */
    public record CommandResult(boolean isAccepted, String output) {}
}
