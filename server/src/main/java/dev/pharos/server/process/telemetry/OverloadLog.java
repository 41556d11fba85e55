package dev.pharos.server.process.telemetry;

import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.Counter;
import dev.pharos.server.observation.metrics.GrpcMetrics.SlowCall;
import dev.pharos.wire.internal.Tenant;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Creates the listeners that log the signs of an overload. They are thread-safe. */
public final class OverloadLog {
    private OverloadLog() {}

    /** Counts the rejections of tenants that exceed their memory share, and logs them at a limited rate. */
    public static Consumer<Tenant> shareRejections(ServerLog log, Counter rejections) {
        LogThrottle throttle = new LogThrottle();
        return tenant -> {
            rejections.increment();
            long count = throttle.eventsToLog();
            if (count > 0) {
                log.warn("a tenant has used up its share of the memory for calls, watches and responses;"
                                + " reduce its concurrent calls and watches, or increase PHAROS_HEAP")
                        .with("tenant", tenant.toString())
                        .with("rejections", count)
                        .write();
            }
        };
    }

    /**
     * Logs at a limited rate that connections were closed because their incomplete messages took too much memory.
     *
     * @param source the kind of connections: clients or members
     */
    public static LongConsumer rejectedConnections(ServerLog log, String source) {
        LogThrottle throttle = new LogThrottle();
        return heldBytes -> {
            long connections = throttle.eventsToLog();
            if (connections > 0) {
                log.warn("rejected connections whose incomplete messages used too much memory")
                        .with("from", source)
                        .with("connections", connections)
                        .with("bytes-of-last", heldBytes)
                        .write();
            }
        };
    }

    /** Logs slow unary calls with etcd's message and fields. */
    public static Consumer<SlowCall> slowCalls(ServerLog log) {
        return call -> {
            Duration spent = Duration.ofNanos(call.nanos());
            log.warn("request stats")
                    .with("start time", Instant.now().minus(spent))
                    .with("time spent", spent)
                    .with("remote", call.remote().map(OverloadLog::text).orElse("No remote client info."))
                    .with("response type", "/" + call.method())
                    .with("request size", call.requestBytes())
                    .with("response size", call.responseBytes())
                    .write();
        };
    }

    private static String text(SocketAddress address) {
        return address instanceof InetSocketAddress tcp
                ? tcp.getAddress().getHostAddress() + ":" + tcp.getPort()
                : address.toString();
    }
}
