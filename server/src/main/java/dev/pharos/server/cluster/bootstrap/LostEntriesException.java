package dev.pharos.server.cluster.bootstrap;

import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.server.config.ServerOptions;
import java.util.Optional;

/** This member lacks log entries that it acknowledged to the leader: its data directory is out of date. */
public final class LostEntriesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LostEntriesException(Heartbeat heartbeat, ServerOptions options) {
        super("this member has lost Raft log entries that it acknowledged, up to index " + heartbeat.commit()
                + ": the data directory is an outdated copy, or only this member was restored from a backup. "
                + RejoinAdvice.of(options, Optional.of(heartbeat.to())));
    }
}
