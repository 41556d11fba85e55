package dev.pharos.kvstore.datadir;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.storage.LogIdentity;
import java.util.List;

/** The content of a data directory at startup. */
public sealed interface DataDirContent {
    /** Nothing that must be kept: a new member, or one whose first start was interrupted. */
    record Empty() implements DataDirContent {}

    /** A member of Pharos. */
    record PharosMember() implements DataDirContent {}

    /**
     * The result of {@code snapshot restore} of etcd's tools, on which no etcd has been started.
     *
     * @param at where the log starts; the database contains the state at this entry
     * @param members all members that the restore was given
     */
    record RestoredFromBackup(LogIdentity identity, EntryId at, Membership membership, List<ClusterMember> members)
            implements DataDirContent {
        public RestoredFromBackup {
            members = List.copyOf(members);
        }
    }

    /** A member of etcd, which must be converted first. */
    record EtcdMember() implements DataDirContent {}

    /**
     * Inconsistent or damaged content.
     *
     * @param reason what is missing or wrong
     * @param isLogMissing whether there is data but no log, perhaps because {@code --wal-dir} is missing or wrong
     */
    record Broken(String reason, boolean isLogMissing) implements DataDirContent {
        Broken(String reason) {
            this(reason, false);
        }
    }
}
