package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.ServerLine;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;

/** A server that gets no new sessions and is waiting for the old ones to end. Guarded by its owner. */
final class DrainingServer {
    private static final Duration INITIAL_DELAY = Duration.ofMillis(50);
    private static final Duration MAX_DELAY = Duration.ofSeconds(2);

    private final String server;
    private final ServerLine line;
    private final AfterDrain drain;
    private final long began;
    private final ExponentialBackoff backoff = new ExponentialBackoff(INITIAL_DELAY, MAX_DELAY);
    private long lookAt;

    /** What happens to the server when its sessions have ended. */
    enum AfterDrain {
        DELETED,
        /** The server stays in maintenance, as a spare slot. */
        KEPT
    }

    DrainingServer(String server, ServerLine line, AfterDrain drain, long now) {
        this.server = server;
        this.line = line;
        this.drain = drain;
        this.began = now;
        this.lookAt = now + backoff.nextDelay().toNanos();
    }

    String server() {
        return server;
    }

    /** Returns the server as it was configured before. */
    ServerLine line() {
        return line;
    }

    AfterDrain drain() {
        return drain;
    }

    boolean isDue(long now) {
        return now - lookAt >= 0;
    }

    boolean isOlderThan(long nanos, long now) {
        return now - began > nanos;
    }

    void postponeCheck(long now) {
        lookAt = now + backoff.nextDelay().toNanos();
    }
}
