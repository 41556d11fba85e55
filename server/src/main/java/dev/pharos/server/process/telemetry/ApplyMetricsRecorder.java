package dev.pharos.server.process.telemetry;

import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.ApplyListener;
import dev.pharos.kvstore.apply.CommandKind;
import dev.pharos.server.observation.log.LogEntry;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.RequestMetrics.Times;
import dev.pharos.server.observation.metrics.ServerInfoMetrics.Alarm;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Records metrics of applied requests and logs slow ones and alarms. Owned by the apply thread. */
public final class ApplyMetricsRecorder implements ApplyListener {
    private final ServerMetrics metrics;
    private final ServerLog log;
    private final long slowNanos;
    private final Map<CommandKind, Times> times = new EnumMap<>(CommandKind.class);
    private @Nullable Alarm lastRaised;

    public ApplyMetricsRecorder(ServerMetrics metrics, ServerLog log, Duration slowThreshold) {
        this.metrics = metrics;
        this.log = log;
        this.slowNanos = slowThreshold.toNanos();
        for (CommandKind kind : CommandKind.values()) {
            times.put(kind, metrics.requests().applyTimes(kind.label()));
        }
    }

    @Override
    public void applied(InternalRaftRequest request, AppliedResult appliedResult, long nanos) {
        CommandKind kind = CommandKind.of(request);
        Times time = Objects.requireNonNull(times.get(kind));
        (appliedResult.isRejected() ? time.failure() : time.success()).observeNanosAsSeconds(nanos);
        if (!appliedResult.isRejected()) {
            count(kind, request);
        }
        if (nanos > slowNanos) {
            metrics.requests().slowApply.increment();
            log.warn("apply request took too long")
                    .with("took", Duration.ofNanos(nanos))
                    .with("expected-duration", Duration.ofNanos(slowNanos))
                    .with("request", kind.label())
                    .write();
        }
    }

    private void count(CommandKind kind, InternalRaftRequest request) {
        switch (kind) {
            case PUT -> {
                PutRequest put = request.getPut();
                metrics.mvcc().puts.increment();
                metrics.mvcc()
                        .putBytes
                        .add(put.getKey().size() + (long) put.getValue().size());
            }
            case DELETE_RANGE -> metrics.mvcc().deletes.increment();
            case TXN -> metrics.mvcc().txns.increment();
            case LEASE_GRANT -> {
                metrics.leases().granted.increment();
                metrics.leases().ttl.observe((double) request.getLeaseGrant().getTTL());
            }
            case LEASE_REVOKE -> metrics.leases().revoked.increment();
            case ALARM -> countAlarm(request.getAlarm());
            case COMPACTION, LEASE_CHECKPOINT, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, OTHER -> {}
        }
    }

    private void countAlarm(AlarmRequest request) {
        if (request.getAlarm() != AlarmType.NOSPACE && request.getAlarm() != AlarmType.CORRUPT) {
            return;
        }
        Alarm alarm = new Alarm(request.getMemberID(), request.getAlarm().name());
        if (request.getAction() == AlarmAction.ACTIVATE) {
            metrics.serverInfo().alarmRaised(alarm);
            // Many writes may have proposed the same alarm.
            if (!alarm.equals(lastRaised)) {
                lastRaised = alarm;
                String effect = request.getAlarm() == AlarmType.NOSPACE
                        ? "puts and new leases are rejected; delete keys and compact, or raise the quota"
                        : "requests for keys are rejected until the alarm is disarmed";
                describe(log.warn("alarm raised"), request)
                        .with("effect", effect)
                        .write();
            }
        } else if (request.getAction() == AlarmAction.DEACTIVATE) {
            metrics.serverInfo().alarmCleared(alarm);
            lastRaised = null;
            describe(log.info("alarm disarmed"), request).write();
        }
    }

    private static LogEntry describe(LogEntry entry, AlarmRequest request) {
        return entry.with("alarm", request.getAlarm().name()).with("from", Long.toHexString(request.getMemberID()));
    }

    @Override
    public void batchWritten(long nanos) {
        metrics.disk().commit.observeNanosAsSeconds(nanos);
    }

    /** Saving a snapshot means flushing the store, so both of etcd's snapshot metrics get the same duration. */
    @Override
    public void flushed(long nanos) {
        metrics.disk().snapshotRecordSync.observeNanosAsSeconds(nanos);
        metrics.disk().snapshotRecordSave.observeNanosAsSeconds(nanos);
    }
}
