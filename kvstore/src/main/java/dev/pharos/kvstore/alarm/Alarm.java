package dev.pharos.kvstore.alarm;

import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;

/** An alarm that one member has raised. */
public record Alarm(long member, Kind kind) {
    /** The reason, with the same numbers as in etcd's messages. */
    public enum Kind {
        NOSPACE(1),
        CORRUPT(2);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    public AlarmMember toMessage() {
        return AlarmMember.newBuilder()
                .setMemberID(member)
                .setAlarm(kind == Kind.NOSPACE ? AlarmType.NOSPACE : AlarmType.CORRUPT)
                .build();
    }
}
