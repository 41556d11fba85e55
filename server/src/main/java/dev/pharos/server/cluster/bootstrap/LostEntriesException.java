package dev.pharos.server.cluster.bootstrap;

import dev.pharos.raft.model.RaftMessage.Heartbeat;

/** This member lacks log entries that it acknowledged to the leader: its data directory is out of date. */
public final class LostEntriesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LostEntriesException(Heartbeat heartbeat) {
        super("this member has lost Raft log entries that it acknowledged, up to index " + heartbeat.commit()
                + ": the data directory is an outdated copy, or only this member was restored from a backup."
                + " Remove the member with `etcdctl member remove " + Long.toHexString(heartbeat.to())
                + "`, add it again with `etcdctl member add`, and start it with an empty data directory and"
                + " --initial-cluster-state=existing. The member then receives the data from the leader");
    }
}
