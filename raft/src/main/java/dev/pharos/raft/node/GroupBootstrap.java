package dev.pharos.raft.node;

import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.storage.RecoveredLog;
import dev.pharos.raft.storage.WalWrite;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates the first entries of a new group: one membership change for each founding member. They are the same on all
 * founding members, have term 1 and are committed from the start. A member that joins later receives these entries, or
 * a snapshot, from the leader.
 */
final class GroupBootstrap {
    private static final long FIRST_TERM = 1;

    private GroupBootstrap() {}

    /** Adds the founding entries to a log that doesn't have all of them, because it is new or was torn by a crash. */
    static RecoveredLog foundIn(RecoveredLog log, List<MembershipChange> founders) {
        if (founders.isEmpty() || isFounded(log)) {
            return log;
        }
        List<Entry> entries = new ArrayList<>();
        for (MembershipChange founder : founders) {
            entries.add(new Entry(
                    EntryType.CHANGE,
                    FIRST_TERM,
                    entries.size() + 1L,
                    MembershipChangeCodec.encode(EntryType.CHANGE, founder)));
        }
        HardState committed = new HardState(FIRST_TERM, 0, entries.size());
        log.log().persist(List.of(WalWrite.of(committed, entries)));
        log.log().handOver();
        return new RecoveredLog(log.identity(), log.snapshot(), committed, entries, log.log());
    }

    /**
     * The founding entries are one write that ends with its commit index. Before it is complete, the member has sent no
     * messages.
     */
    private static boolean isFounded(RecoveredLog log) {
        HardState state = log.hardState();
        return state.commit() > 0 || state.vote() != 0 || state.term() > FIRST_TERM;
    }
}
