package dev.pharos.server.process.telemetry;

import dev.pharos.server.observation.log.LogThrottle;
import dev.pharos.server.observation.log.ServerLog;
import java.util.function.LongConsumer;

/** Logs, at most now and then, that connections were closed because their incomplete messages took too much memory. */
public final class RejectedConnectionLog implements LongConsumer {
    private final ServerLog log;
    private final String source;
    private final LogThrottle throttle = new LogThrottle();

    /** @param source the kind of connections: clients or members */
    public RejectedConnectionLog(ServerLog log, String source) {
        this.log = log;
        this.source = source;
    }

    @Override
    public void accept(long heldBytes) {
        long connections = throttle.eventsToLog();
        if (connections > 0) {
            log.warn("refused connections that send much and complete nothing")
                    .with("from", source)
                    .with("connections", connections)
                    .with("bytes-of-last", heldBytes)
                    .write();
        }
    }
}
