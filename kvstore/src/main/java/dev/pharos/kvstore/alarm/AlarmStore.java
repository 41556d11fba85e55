package dev.pharos.kvstore.alarm;

import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The active alarms of the cluster (etcd: AlarmStore). Changed on the apply thread, read on any thread. */
public final class AlarmStore {
    private static final int MAX = 1000;

    private final AlarmPersistence rows;
    private volatile Set<Alarm> active;

    public AlarmStore(Set<Alarm> start, AlarmPersistence rows) {
        this.active = Set.copyOf(start);
        this.rows = rows;
    }

    public Set<Alarm> active() {
        return active;
    }

    /** Returns the active alarms of a type as messages; those of all types for {@code NONE}. */
    public List<AlarmMember> list(AlarmType type) {
        return active.stream()
                .map(Alarm::toMessage)
                .filter(alarm -> type == AlarmType.NONE || alarm.getAlarm() == type)
                .toList();
    }

    public boolean isActive(Kind kind) {
        for (Alarm alarm : active) {
            if (alarm.kind() == kind) {
                return true;
            }
        }
        return false;
    }

    /**
     * Raises an alarm.
     *
     * @throws RequestRejectedException if too many alarms are active. A cluster has few members, but clients can raise
     *     alarms for any member id.
     */
    public void raise(Alarm alarm) {
        if (active.size() >= MAX && !active.contains(alarm)) {
            throw new RequestRejectedException(EtcdError.TOO_MANY_REQUESTS);
        }
        Set<Alarm> more = new HashSet<>(active);
        if (more.add(alarm)) {
            active = Set.copyOf(more);
            rows.save(alarm);
        }
    }

    /** Clears an alarm and returns whether it was active. */
    public boolean clear(Alarm alarm) {
        Set<Alarm> fewer = new HashSet<>(active);
        boolean wasActive = fewer.remove(alarm);
        if (wasActive) {
            active = Set.copyOf(fewer);
            rows.delete(alarm);
        }
        return wasActive;
    }

    /** Stores the alarms. Changes become durable together with the log entry that made them. */
    public interface AlarmPersistence {
        void save(Alarm alarm);

        void delete(Alarm alarm);
    }
}
