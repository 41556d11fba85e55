package dev.pharos.raft.node;

import dev.pharos.raft.core.Ready.DiskReadRequest;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.node.ActorPool.MailboxActor;
import dev.pharos.raft.storage.WalEntryReader;
import java.util.List;

/** Reads entries from disk for lagging members. If they can't be read, the member gets a snapshot. */
final class LogReader extends MailboxActor<DiskReadRequest> {
    private static final int MAX_AT_ONCE = 16;

    private final WalEntryReader past;
    private final long maxBytes;
    private final RecalledSink sink;

    /** Receives the result of each read, in order. It has no entries if they couldn't be read. */
    interface RecalledSink {
        void recalled(DiskReadRequest readRequest, List<Entry> entries);
    }

    LogReader(WalEntryReader past, long maxBytes, RecalledSink sink) {
        super("the log reader", new Mailbox<>(Integer.MAX_VALUE), MAX_AT_ONCE);
        this.past = past;
        this.maxBytes = maxBytes;
        this.sink = sink;
    }

    /** Called by the raft loop, for one read at a time per member. */
    void read(DiskReadRequest readRequest) {
        mailbox().put(readRequest);
    }

    @Override
    void take(List<DiskReadRequest> recalls) {
        for (DiskReadRequest readRequest : recalls) {
            sink.recalled(readRequest, past.read(readRequest.member(), readRequest.span(), maxBytes));
        }
    }

    @Override
    void ended() {
        past.close();
    }
}
