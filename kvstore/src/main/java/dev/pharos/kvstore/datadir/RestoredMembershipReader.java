package dev.pharos.kvstore.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.datadir.DataDirContent.Broken;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.SnapshotStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the members of a restored data directory from its log. The database of etcd 3.4 doesn't contain them after a
 * restore; later releases store them in both places.
 */
final class RestoredMembershipReader {
    private RestoredMembershipReader() {}

    static DataDirContent read(DataDir dir, FirstSegmentSummary log, SnapshotStore snapshots) {
        Optional<Snapshot> snapshot = snapshots.load(log.snapshotAt());
        if (snapshot.isEmpty()) {
            return new Broken("the log in " + dir.log() + " starts with the snapshot at " + log.snapshotAt()
                    + ", which is missing in " + dir.snapshots() + "; restore the backup again into a new directory");
        }
        List<ClusterMember> members = new ArrayList<>();
        for (Entry entry : log.changes()) {
            try {
                MembershipChange change = MembershipChangeCodec.decode(entry);
                members.add(MemberJson.read(new String(change.context().array(), UTF_8)));
            } catch (MalformedRecordException | IllegalArgumentException malformed) {
                return new Broken("entry " + entry.id() + " of the log in " + dir.log() + " contains no valid member: "
                        + malformed.getMessage());
            }
        }
        var membership = snapshot.get().membership();
        boolean complete = membership.members().size() == members.size()
                && members.stream().allMatch(member -> membership.contains(member.id()));
        if (!complete || !membership.contains(log.identity().memberId())) {
            return new Broken("the log in " + dir.log() + " of " + log.identity() + " has the members " + members
                    + ", but the snapshot has " + membership);
        }
        return new RestoredFromBackup(log.identity(), log.snapshotAt(), membership, members);
    }
}
