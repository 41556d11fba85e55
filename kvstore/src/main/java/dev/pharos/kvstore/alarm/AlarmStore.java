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
    private volatile Set<Alarm> standing;

    public AlarmStore(Set<Alarm> start, AlarmPersistence rows) {
        this.standing = Set.copyOf(start);
        this.rows = rows;
    }

    public Set<Alarm> active() {
        return standing;
    }

    /** Returns the active alarms of a type as messages; those of all types for {@code NONE}. */
    public List<AlarmMember> list(AlarmType type) {
        return standing.stream()
                .map(Alarm::toMessage)
                .filter(alarm -> type == AlarmType.NONE || alarm.getAlarm() == type)
                .toList();
    }

    public boolean isActive(Kind kind) {
        for (Alarm alarm : standing) {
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
        if (standing.size() >= MAX && !standing.contains(alarm)) {
            throw new RequestRejectedException(EtcdError.TOO_MANY_REQUESTS);
        }
        Set<Alarm> more = new HashSet<>(standing);
        if (more.add(alarm)) {
            standing = Set.copyOf(more);
            rows.save(alarm);
        }
    }

    /** Clears an alarm and returns whether it was active. */
    public boolean clear(Alarm alarm) {
        Set<Alarm> fewer = new HashSet<>(standing);
        boolean stood = fewer.remove(alarm);
        if (stood) {
            standing = Set.copyOf(fewer);
            rows.delete(alarm);
        }
        return stood;
    }

    /** Stores the alarms. Changes become durable together with the log entry that made them. */
    public interface AlarmPersistence {
        void save(Alarm alarm);

        void delete(Alarm alarm);
    }
}
