package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.transport.Inbox;
import org.jspecify.annotations.Nullable;

/** Passes messages to the Raft node's inbox once the node exists; drops messages that arrive earlier. Thread-safe. */
public final class DeferredInbox {
    private volatile @Nullable Inbox inbox;

    public void attach(Inbox target) {
        inbox = target;
    }

    public boolean isAttached() {
        return inbox != null;
    }

    public void receive(RaftMessage message) {
        Inbox target = inbox;
        if (target != null) {
            target.receive(message);
        }
    }

    public void unreachable(long member) {
        Inbox target = inbox;
        if (target != null) {
            target.unreachable(member);
        }
    }

    void gone(long member) {
        Inbox target = inbox;
        if (target != null) {
            target.gone(member);
        }
    }
}
