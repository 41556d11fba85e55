package dev.pharos.recovery.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.cluster.V2MembershipJson;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.MembershipChange.Transition;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.WalWrite;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes the Raft log of a restored member: a committed entry for each member, and a snapshot after them. */
final class RestoredLog {
    private static final long TERM = 1;

    private RestoredLog() {}

    /** The last entry. */
    static EntryId at(RestoredCluster cluster) {
        return new EntryId(TERM, cluster.members().size());
    }

    /** Writes and syncs the log and its snapshot. */
    static void write(RestoredCluster cluster, Path wal, Path snapshots) throws IOException {
        List<Entry> entries = entries(cluster);
        HardState committed = new HardState(TERM, cluster.members().get(0).id(), entries.size());
        Snapshot snapshot =
                new Snapshot(at(cluster), cluster.membership(), Payload.utf8(V2MembershipJson.json(state(cluster))));
        try (MemberStorage storage = MemberStorage.on(
                FileSystemDisk.at(wal),
                FileSystemDisk.at(snapshots),
                WalOptions.defaults(),
                RestoredLog::rejectPreparation)) {
            var log = storage.create(cluster.identity()).log();
            log.persist(List.of(WalWrite.of(committed, entries)));
            storage.snapshots().save(snapshot);
            log.persist(List.of(WalWrite.of(SnapshotMarker.of(snapshot))));
        }
        Files.deleteIfExists(wal.resolve("lock"));
    }

    /** The log is closed at once, so it needs no spare segment. */
    private static void rejectPreparation(Runnable preparation) {
        throw new RejectedExecutionException("no spare segment for " + preparation);
    }

    private static List<Entry> entries(RestoredCluster cluster) {
        List<Entry> entries = new ArrayList<>();
        for (ClusterMember member : cluster.members()) {
            Payload context = Payload.wrap(MemberJson.write(member).getBytes(UTF_8));
            Step step = new Step(StepKind.ADD_VOTER, member.id());
            MembershipChange change = new MembershipChange(Transition.AUTO, List.of(step), context);
            Payload data = MembershipChangeCodec.encode(EntryType.CHANGE, change);
            entries.add(new Entry(EntryType.CHANGE, TERM, entries.size() + 1L, data));
        }
        return entries;
    }

    private static ClusterState state(RestoredCluster cluster) {
        Map<Long, ClusterMember> members =
                cluster.members().stream().collect(Collectors.toMap(ClusterMember::id, Function.identity()));
        return new ClusterState(members, Set.of(), "");
    }
}
