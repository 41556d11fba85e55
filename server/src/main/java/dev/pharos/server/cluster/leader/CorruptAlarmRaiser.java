package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import java.util.concurrent.CompletionException;

/** Raises the CORRUPT alarm, which makes the cluster reject writes. */
final class CorruptAlarmRaiser {
    private final MemberContext member;

    CorruptAlarmRaiser(MemberContext member) {
        this.member = member;
    }

    /**
     * Raises the alarm for a member, unless it is active already. Blocks until it is applied.
     *
     * @param suspect the member whose data differs; 0 if that isn't known
     * @throws CompletionException if the alarm couldn't be raised; the next check tries again
     */
    void raise(long suspect) {
        if (member.applied().alarms().active().contains(new Alarm(suspect, Kind.CORRUPT))) {
            return;
        }
        member.ownWrites()
                .alarm(AlarmAction.ACTIVATE, AlarmType.CORRUPT, suspect)
                .join();
    }
}
