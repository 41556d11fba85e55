package dev.pharos.server.diagnostics;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.cluster.ClusterMember;
import java.util.List;
import java.util.Set;

/**
 * The state of the cluster apart from its keys, as this member has seen it since {@code sinceMillis}.
 *
 * @param leader 0 if there is none
 * @param unreachable the members to which this member has no connection
 */
public record ClusterSnapshot(
        long sinceMillis,
        long leader,
        List<ClusterMember> members,
        Set<Long> unreachable,
        Set<Alarm> alarms,
        AuthState auth) {

    boolean hasSameState(ClusterSnapshot other) {
        return leader == other.leader
                && members.equals(other.members)
                && unreachable.equals(other.unreachable)
                && alarms.equals(other.alarms)
                && auth.revision() == other.auth.revision()
                && auth.isEnabled() == other.auth.isEnabled();
    }

    /** Returns the name of a member, or its id if it has none. */
    public String nameOf(long id) {
        return members.stream()
                .filter(member -> member.id() == id && member.hasStarted())
                .map(ClusterMember::name)
                .findFirst()
                .orElse(Long.toHexString(id));
    }

    /** Returns how many more voters may fail before the quorum is lost; negative if it is lost. */
    public long toleratedFailures() {
        List<ClusterMember> voters =
                members.stream().filter(member -> !member.isLearner()).toList();
        long reachable = voters.stream()
                .filter(voter -> !unreachable.contains(voter.id()))
                .count();
        return reachable - (voters.size() / 2 + 1);
    }
}
