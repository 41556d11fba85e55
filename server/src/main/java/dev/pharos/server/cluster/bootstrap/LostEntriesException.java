package dev.pharos.server.cluster.bootstrap;

import dev.pharos.raft.model.RaftMessage.Heartbeat;

/** The leader knows that this member once had more of the log than it has now: its data directory is out of date. */
public final class LostEntriesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LostEntriesException(Heartbeat heartbeat) {
        super("this member has confirmed the log up to entry " + heartbeat.commit() + " to its leader but does not have"
                + " it any more: the data directory is an older copy, or was restored from a backup for this member"
                + " alone. Remove the member with `etcdctl member remove " + Long.toHexString(heartbeat.to())
                + "`, add it"
                + " anew with `etcdctl member add`, and start it with an empty data directory and"
                + " --initial-cluster-state=existing; it gets its data from the others");
    }
}
