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
 * Prevents a restored or recovered member from serving while clients may still rely on leases and locks of the former
 * cluster. The time counts from the member's start, because the old cluster may run until then.
 */
public final class LeaseWait {
    private final DataDir dir;
    private final long startNanos = System.nanoTime();

    public LeaseWait(DataDir dir) {
        this.dir = dir;
    }

    public boolean isPending() {
        return Files.exists(dir.leaseWait());
    }

    /** Blocks for the rest of a {@linkplain #isPending pending} wait. Later starts do not wait. */
    public void await(ServerLog log) throws InterruptedException {
        Path file = dir.leaseWait();
        try {
            Duration remaining = Duration.ofMillis(
                            Long.parseLong(Files.readString(file).strip()))
                    .minusNanos(System.nanoTime() - startNanos);
            if (!remaining.isNegative()) {
                log.info("waiting until the leases of the old cluster have expired, so that no lock has two holders")
                        .with("remaining", remaining.truncatedTo(ChronoUnit.MILLIS))
                        .write();
                TimeUnit.NANOSECONDS.sleep(remaining.toNanos());
            }
            Files.delete(file);
        } catch (IOException | NumberFormatException unusable) {
            throw new ServerStartException(
                    "cannot read the wait time in milliseconds from " + file + ": " + unusable, unusable);
        }
    }
}
