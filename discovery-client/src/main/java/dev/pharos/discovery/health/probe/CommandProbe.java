package dev.pharos.discovery.health.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A probe that runs a command. Exit code 0 means passing, 1 means degraded, and any other code means failing. The
 * beginning of the command's output becomes the reason. After the timeout, the command and its child processes are
 * killed.
 *
 * @param command the executable and its arguments, which are not interpreted by a shell
 */
public record CommandProbe(List<String> command) implements Probe {
    private static final int MAX_OUTPUT_BYTES = 1024;
    private static final long POLL_MILLIS = 20;

    public CommandProbe {
        command = List.copyOf(command);
        if (command.isEmpty()) {
            throw new IllegalArgumentException("the command must not be empty");
        }
    }

    public static CommandProbe of(String... command) {
        return new CommandProbe(List.of(command));
    }

    @Override
    public ProbeResult check() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            process.getOutputStream().close();
            String output = readOutput(process);
            int code = process.exitValue();
            return switch (code) {
                case 0 -> ProbeResult.passing(output);
                case 1 -> ProbeResult.degraded(output);
                default -> ProbeResult.failing("exit code " + code + " " + output);
            };
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /**
     * Reads only available output: a blocking read can't be interrupted, and lasts as long as any child process lives.
     * Reads all of it, since a process blocks if its output is not consumed.
     */
    private static String readOutput(Process process) throws IOException, InterruptedException {
        ByteArrayOutputStream beginning = new ByteArrayOutputStream();
        InputStream output = process.getInputStream();
        boolean hasEnded;
        do {
            hasEnded = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
            byte[] bytes = output.readNBytes(output.available());
            beginning.write(bytes, 0, Math.min(bytes.length, MAX_OUTPUT_BYTES - beginning.size()));
        } while (!hasEnded || output.available() > 0);
        return beginning.toString(UTF_8);
    }
}
