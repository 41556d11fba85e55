package dev.pharos.server.cluster.leader;

import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.transport.Transport;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.ServerMetrics;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Detects heartbeats that a leader sends too late, which may make its followers start an election. A heartbeat is late
 * if more than twice the heartbeat interval has passed since the previous one to the same member in the same term.
 * Thread-safe.
 */
public final class HeartbeatDelayDetector implements Transport {
    private static final int MAX_INTERVALS = 2;

    private final Transport network;
    private final long timeoutNanos;
    private final LongSupplier nanoClock;
    private final DelayListener listener;
    private final Map<Long, SentHeartbeat> lastHeartbeats = new ConcurrentHashMap<>();

    /** Called for each late heartbeat with the time beyond the limit. */
    interface DelayListener {
        void onDelayed(long to, Duration exceeded);
    }

    private record SentHeartbeat(long term, long nanos) {}

    HeartbeatDelayDetector(
            Transport network, Duration heartbeatInterval, LongSupplier nanoClock, DelayListener listener) {
        this.network = network;
        this.timeoutNanos = heartbeatInterval.toNanos() * MAX_INTERVALS;
        this.nanoClock = nanoClock;
        this.listener = listener;
    }

    /** Returns a detector that logs and counts late heartbeats. */
    public static Transport reporting(Transport network, Duration interval, ServerMetrics metrics, ServerLog log) {
        return new HeartbeatDelayDetector(network, interval, System::nanoTime, (to, exceeded) -> {
            metrics.raft().heartbeatSendFailures.increment();
            log.warn("leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow"
                            + " disk")
                    .with("to", Long.toHexString(to))
                    .with("heartbeat-interval", interval)
                    .with("exceeded-duration", exceeded)
                    .write();
        });
    }

    @Override
    public void send(RaftMessage message) {
        if (message instanceof Heartbeat) {
            track(message);
        }
        network.send(message);
    }

    private void track(RaftMessage heartbeat) {
        SentHeartbeat now = new SentHeartbeat(heartbeat.term(), nanoClock.getAsLong());
        SentHeartbeat previous = lastHeartbeats.put(heartbeat.to(), now);
        if (previous != null && previous.term() == now.term()) {
            long exceeded = now.nanos() - previous.nanos() - timeoutNanos;
            if (exceeded > 0) {
                listener.onDelayed(heartbeat.to(), Duration.ofNanos(exceeded));
            }
        }
    }

    @Override
    public void sendSnapshot(InstallSnapshot message, SnapshotDelivery delivery) {
        network.sendSnapshot(message, delivery);
    }
}
