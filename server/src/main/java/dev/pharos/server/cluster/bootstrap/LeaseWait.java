package dev.pharos.server.cluster.bootstrap;

import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.observation.log.ServerLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a restored or recovered member from serving while clients may still believe in leases of the former cluster,
 * and so in their locks. The time counts from the member's start, because the former cluster may run until then.
 */
public final class LeaseWait {
    private final DataDir dir;
    private final long startNanos = System.nanoTime();

    public LeaseWait(DataDir dir) {
        this.dir = dir;
    }

    /** Blocks for the rest of the time that the data directory names, once in the directory's life. */
    public void await(ServerLog log) throws InterruptedException {
        Path file = dir.leaseWait();
        if (!Files.exists(file)) {
            return;
        }
        try {
            Duration rest = Duration.ofMillis(
                            Long.parseLong(Files.readString(file).strip()))
                    .minusNanos(System.nanoTime() - startNanos);
            if (!rest.isNegative()) {
                log.info("waiting until the leases of the former cluster have expired, so that no lock has two holders")
                        .with("remaining", rest.truncatedTo(ChronoUnit.MILLIS))
                        .write();
                TimeUnit.NANOSECONDS.sleep(rest.toNanos());
            }
            Files.delete(file);
        } catch (IOException | NumberFormatException unusable) {
            throw new ServerStartException("cannot read the wait time in milliseconds from " + file + ": " + unusable, unusable);
        }
    }
}
