package dev.pharos.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.simulation.disk.SimDisk;
import dev.pharos.raft.storage.WalOptions.SegmentRetention;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Writes the log of a follower whose leaders keep replacing each other's entries, and compares each recovery with a
 * list. The simulation of whole groups produces such logs only once in thousands of runs.
 */
class WalReplayPropertyTest {
    private static final int SEEDS = 200;
    private static final int STEPS = 30;

    /** Determines how the installation of a snapshot is recorded. */
    enum Author {
        /** Starts a new segment with the marker. */
        PHAROS,
        /** Appends the marker to the current segment, either before or after the entries that arrive with it. */
        ETCD
    }

    @ParameterizedTest
    @EnumSource
    void recovery_finds_exactly_the_entries_that_were_not_replaced(Author author) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Follower follower = new Follower(author, new SplittableRandom(seed));
            assertThatCode(follower::run).as("seed " + seed).doesNotThrowAnyException();
        }
    }

    private static final class Follower {
        private static final WalOptions OPTIONS =
                WalOptions.ofSegmentBytes(1024).with(new SegmentRetention(1, 1));

        private final Author author;
        private final SplittableRandom random;
        private final SimDisk logDisk = new SimDisk("wal");
        private final SimDisk snapshotDisk = new SimDisk("snap");
        private final SnapshotStore snapshots = new SnapshotStore(snapshotDisk);
        private final Set<Long> usedTerms = new HashSet<>();
        /** The entries after the snapshot. */
        private final List<Entry> entries = new ArrayList<>();

        private EntryId snapshot = EntryId.ZERO;

        Follower(Author author, SplittableRandom random) {
            this.author = author;
            this.random = random;
        }

        void run() {
            try (MemberStorage storage = open()) {
                storage.create(new LogIdentity(7, 8)).log().persist(List.of(WalWrite.of(hardState())));
            }
            for (int step = 0; step < STEPS; step++) {
                try (MemberStorage storage = open()) {
                    RecoveredLog recovered = storage.recover();
                    assertThat(recovered.snapshot().at()).isEqualTo(snapshot);
                    assertThat(recovered.entries()).isEqualTo(entries);
                    change(recovered.log());
                }
            }
        }

        private MemberStorage open() {
            return MemberStorage.on(logDisk, snapshotDisk, OPTIONS, Runnable::run);
        }

        private void change(WriteAheadLog log) {
            switch (random.nextInt(8)) {
                case 5 -> takeSnapshot(log);
                case 6 -> installSnapshot(log);
                case 7 -> {
                    if (author == Author.PHAROS) {
                        long unused = log.release(snapshot.index(), Long.MAX_VALUE);
                        snapshots.keepNewest(1);
                    }
                }
                default -> append(log);
            }
        }

        /** Appends to the end of the log, or replaces a part of it. */
        private void append(WriteAheadLog log) {
            int kept = random.nextBoolean() ? entries.size() : random.nextInt(entries.size() + 1);
            entries.subList(kept, entries.size()).clear();
            long term =
                    unusedTermAfter(kept == 0 ? snapshot : entries.get(kept - 1).id());
            for (int count = random.nextInt(1, 4); count > 0; count--) {
                long index = snapshot.index() + entries.size() + 1;
                entries.add(new Entry(EntryType.NORMAL, term, index, Payload.utf8("x".repeat(random.nextInt(200)))));
            }
            log.persist(List.of(WalWrite.of(entries.subList(kept, entries.size()))));
        }

        /** Without new entries, this repeats the marker of the last snapshot. */
        private void takeSnapshot(WriteAheadLog log) {
            List<Entry> applied = entries.subList(0, random.nextInt(entries.size() + 1));
            SnapshotMarker marker = save(
                    applied.isEmpty()
                            ? snapshot
                            : applied.get(applied.size() - 1).id());
            applied.clear();
            log.persist(List.of(WalWrite.of(marker)));
        }

        private void installSnapshot(WriteAheadLog log) {
            int covered = 1 + random.nextInt(entries.size() + 2);
            boolean isWithinLog = covered <= entries.size();
            SnapshotMarker marker = save(new EntryId(unusedTermAfter(snapshot), snapshot.index() + covered));
            entries.clear();
            if (author == Author.PHAROS) {
                log.persist(List.of(WalWrite.restart(marker, Optional.of(hardState()), List.of())));
            } else if (isWithinLog && random.nextBoolean()) {
                append(log);
                log.persist(List.of(WalWrite.of(hardState())));
                log.persist(List.of(WalWrite.of(marker)));
            } else {
                log.persist(List.of(WalWrite.of(marker), WalWrite.of(hardState())));
            }
        }

        /** The term is newer than that of any entry. */
        private HardState hardState() {
            return new HardState(Integer.MAX_VALUE, 0, snapshot.index());
        }

        private SnapshotMarker save(EntryId at) {
            snapshot = at;
            Snapshot saved = new Snapshot(at, Membership.ofVoters(7), Payload.EMPTY);
            snapshots.save(saved);
            return SnapshotMarker.of(saved);
        }

        /** The term may be lower than that of the entries that it replaces. */
        private long unusedTermAfter(EntryId previous) {
            long term = previous.term();
            do {
                term += random.nextInt(1, 100);
            } while (!usedTerms.add(term));
            return term;
        }
    }
}
