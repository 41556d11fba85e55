package dev.pharos.raft.node;

import dev.pharos.raft.core.Ready.DiskReadRequest;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.node.ActorPool.MailboxActor;
import dev.pharos.raft.storage.WalEntryReader;
import java.util.List;

/** Reads entries from disk for lagging members. If they can't be read, the member gets a snapshot. */
final class LogReader extends MailboxActor<DiskReadRequest> {
    private static final int MAX_AT_ONCE = 16;

    private final WalEntryReader walReader;
    private final long maxBytes;
    private final Mailbox<LoopInput> toLoop;

    LogReader(WalEntryReader walReader, long maxBytes, Mailbox<LoopInput> toLoop) {
        super("the log reader", new Mailbox<>(Integer.MAX_VALUE), MAX_AT_ONCE);
        this.walReader = walReader;
        this.maxBytes = maxBytes;
        this.toLoop = toLoop;
    }

    /** Called by the raft loop, for one read at a time per member. */
    void read(DiskReadRequest readRequest) {
        mailbox().put(readRequest);
    }

    @Override
    void take(List<DiskReadRequest> requests) {
        for (DiskReadRequest readRequest : requests) {
            List<Entry> entries = walReader.read(readRequest.member(), readRequest.span(), maxBytes);
            toLoop.put(loop -> loop.core().entriesRead(readRequest, entries));
        }
    }

    @Override
    void ended() {
        walReader.close();
    }
}
