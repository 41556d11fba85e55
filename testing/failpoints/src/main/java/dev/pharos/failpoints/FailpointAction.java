package dev.pharos.failpoints;

import dev.pharos.kvstore.failpoint.Failpoint;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What a failpoint does to the thread that hits it. */
sealed interface FailpointAction {
    /** Executes the action. Returns the text for {@link Failpoint#evaluate}, if there is one. */
    Optional<String> execute(Failpoint failpoint);

    /** Does nothing. In a chain, it uses up hits before a later action. */
    record Off() implements FailpointAction {
        @Override
        public Optional<String> execute(Failpoint failpoint) {
            return Optional.empty();
        }
    }

    /** Halts the process immediately with exit code 2, like a panic in Go. No shutdown hook runs. */
    record Panic(Optional<String> text) implements FailpointAction {
        private static final int EXIT_CODE = 2;
        private static final int MAX_WRITE_MILLIS = 100;

        @Override
        public Optional<String> execute(Failpoint failpoint) {
            Thread writer = new Thread(() -> writeMessage(failpoint), "failpoint-panic");
            writer.setDaemon(true);
            writer.start();
            try {
                // Limits the wait, because standard error may have no reader.
                writer.join(MAX_WRITE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            Runtime.getRuntime().halt(EXIT_CODE);
            return Optional.empty();
        }

        private void writeMessage(Failpoint failpoint) {
            String line = "panic: failpoint panic: " + text.orElse(failpoint.label()) + "\n";
            try (FileOutputStream standardError = new FileOutputStream(FileDescriptor.err)) {
                standardError.write(line.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The message cannot be written, and the process halts anyway.
                return;
            }
        }
    }

    /** Sleeps. An interrupt ends the sleep, and the thread stays interrupted. */
    record Sleep(Duration duration) implements FailpointAction {
        @Override
        public Optional<String> execute(Failpoint failpoint) {
            try {
                TimeUnit.NANOSECONDS.sleep(duration.toNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return Optional.empty();
        }
    }

    /** Returns this text to {@link Failpoint#evaluate}. */
    record Return(String text) implements FailpointAction {
        @Override
        public Optional<String> execute(Failpoint failpoint) {
            return Optional.of(text);
        }
    }
}
