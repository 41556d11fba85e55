package dev.pharos.kvstore.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.MembershipChange.Transition;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.RecoveredLog;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.WalWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Creates the same files as {@code etcdctl snapshot restore}: initial members in the log, a marker and a Raft snapshot.
 */
public final class RestoredDataDir {
    static final LogIdentity IDENTITY = new LogIdentity(0xa1, 0xc1);
    static final List<ClusterMember> MEMBERS = List.of(
            ClusterMember.voter(0xa1, List.of("http://127.0.0.1:1")).withAttributes("m", List.of()),
            ClusterMember.voter(0xa2, List.of("http://127.0.0.1:2")).withAttributes("n", List.of()));
    static final Membership MEMBERSHIP = Membership.ofVoters(0xa1, 0xa2);
    static final EntryId AT = new EntryId(1, 2);
    private static final int HASH_BYTES = 32;
    private static final WalOptions SMALL = WalOptions.ofSegmentBytes(1 << 16);

    private final Path root;
    private final LogIdentity identity;
    private final List<ClusterMember> members;

    RestoredDataDir(Path root) {
        this(root, IDENTITY, MEMBERS);
    }

    /** @param members all of them are voters */
    public RestoredDataDir(Path root, LogIdentity identity, List<ClusterMember> members) {
        this.root = root;
        this.identity = identity;
        this.members = List.copyOf(members);
    }

    public DataDir dir() {
        return DataDir.at(root, Optional.empty());
    }

    /** Creates the log and the Raft snapshot. The database must be added. */
    public RestoredDataDir make() {
        EntryId at = new EntryId(1, members.size());
        Membership voters = Membership.ofVoters(
                members.stream().mapToLong(ClusterMember::id).toArray());
        try (MemberStorage storage = open()) {
            RecoveredLog created = storage.create(identity);
            HardState committed = new HardState(1, identity.memberId(), members.size());
            created.log().persist(List.of(WalWrite.of(committed, founders())));
            storage.snapshots().save(new Snapshot(at, voters, Payload.utf8("{}")));
            created.log().persist(List.of(WalWrite.of(new SnapshotMarker(at, Membership.EMPTY))));
        }
        return this;
    }

    /** Adds the database of a backup as the server has sent it, followed by a digest. */
    public RestoredDataDir take(Path backup) throws IOException {
        byte[] sent = Files.readAllBytes(backup);
        Files.write(dir().database(), Arrays.copyOf(sent, sent.length - HASH_BYTES));
        return this;
    }

    /** Creates a log without a marker, like that of a new member. */
    RestoredDataDir makeFounders() {
        try (MemberStorage storage = open()) {
            RecoveredLog created = storage.create(IDENTITY);
            created.log().persist(List.of(WalWrite.of(new HardState(1, 0xa1, 2), founders())));
        }
        return this;
    }

    /** Adds the first entry of a leader. */
    RestoredDataDir run() {
        try (MemberStorage storage = open()) {
            Entry first = new Entry(EntryType.NORMAL, 2, 3, Payload.EMPTY);
            storage.recover().log().persist(List.of(WalWrite.of(new HardState(2, 0xa1, 2), List.of(first))));
        }
        return this;
    }

    /** Adds the records of a member that was started alone and didn't win an election. */
    RestoredDataDir campaign() {
        try (MemberStorage storage = open()) {
            HardState candidate = new HardState(7, identity.memberId(), members.size());
            storage.recover().log().persist(List.of(WalWrite.of(candidate, List.of())));
        }
        return this;
    }

    private MemberStorage open() {
        return MemberStorage.inDirectory(root.resolve("member"), SMALL, Runnable::run);
    }

    private List<Entry> founders() {
        List<Entry> entries = new ArrayList<>();
        for (ClusterMember member : members) {
            Payload context = Payload.wrap(MemberJson.write(member).getBytes(UTF_8));
            MembershipChange change =
                    new MembershipChange(Transition.AUTO, List.of(new Step(StepKind.ADD_VOTER, member.id())), context);
            Payload data = MembershipChangeCodec.encode(EntryType.CHANGE, change);
            entries.add(new Entry(EntryType.CHANGE, 1, entries.size() + 1, data));
        }
        return entries;
    }
}
