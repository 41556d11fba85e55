package dev.pharos.kvstore.alarm;

import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;

/** An alarm that one member has raised. */
public record Alarm(long member, Kind kind) {
    /** The reason. */
    public enum Kind {
        NOSPACE,
        CORRUPT
    }

    public AlarmMember toMessage() {
        return AlarmMember.newBuilder()
                .setMemberID(member)
                .setAlarm(kind == Kind.NOSPACE ? AlarmType.NOSPACE : AlarmType.CORRUPT)
                .build();
    }
}
