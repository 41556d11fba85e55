package dev.pharos.server.process.telemetry;

import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.GrpcMetrics.SlowCall;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/** Logs slow unary calls with etcd's message and fields. Thread-safe. */
public final class SlowRequestLog implements Consumer<SlowCall> {
    private final ServerLog log;

    public SlowRequestLog(ServerLog log) {
        this.log = log;
    }

    @Override
    public void accept(SlowCall call) {
        Duration spent = Duration.ofNanos(call.nanos());
        log.warn("request stats")
                .with("start time", Instant.now().minus(spent))
                .with("time spent", spent)
                .with("remote", call.remote().map(SlowRequestLog::text).orElse("No remote client info."))
                .with("response type", "/" + call.method())
                .with("request size", call.requestBytes())
                .with("response size", call.responseBytes())
                .write();
    }

    private static String text(SocketAddress address) {
        return address instanceof InetSocketAddress tcp
                ? tcp.getAddress().getHostAddress() + ":" + tcp.getPort()
                : address.toString();
    }
}
