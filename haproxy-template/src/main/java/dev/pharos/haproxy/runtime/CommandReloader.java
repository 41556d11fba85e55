package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reloads HAProxy with an external command. The command may return before the reload has finished. Success shows only
 * in the process id, which changes; a failure shows only as a timeout.
 */
final class CommandReloader implements Reloader {
    private final CommandSupplier supplier;

    /** Creates the command for each reload. */
    interface CommandSupplier {
        List<String> words() throws IOException;
    }

    CommandReloader(CommandSupplier supplier) {
        this.supplier = supplier;
    }

    static String processIn(Path file) throws IOException {
        return Files.readString(file).strip();
    }

    @Override
    public long reload(HaproxyWorker worker, Duration timeout) throws IOException, InterruptedException {
        long before = process(worker);
        PollTimer timer = new PollTimer(timeout);
        run(supplier.words(), timeout);
        while (true) {
            try {
                long now = process(worker);
                if (now != before) {
                    return now;
                }
            } catch (IOException failure) {
                timer.orThrow(failure);
            }
            timer.pause("no new process of HAProxy serves after " + timeout + "; its log says why");
        }
    }

    private static long process(HaproxyWorker worker) throws IOException {
        return HaproxyVersion.process(
                worker.ask(List.of(RuntimeCommand.ask("show info"))).get(0));
    }

    private static void run(List<String> command, Duration timeout) throws IOException, InterruptedException {
        Path said = Files.createTempFile("reload", ".txt");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(said.toFile())
                    .start();
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new IOException(command + " did not end within " + timeout);
            }
            if (process.exitValue() != 0) {
                String text = new String(Files.readAllBytes(said), StandardCharsets.UTF_8).strip();
                throw new IOException(command + " failed with " + process.exitValue() + ": " + text);
            }
        } finally {
            Files.deleteIfExists(said);
        }
    }
}
