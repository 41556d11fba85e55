package dev.pharos.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.simulation.disk.CrashMode;
import dev.pharos.raft.simulation.disk.SimDisk;
import dev.pharos.raft.simulation.disk.StorageWarnings;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class WalRecoveryTest {
    private static final LogIdentity IDENTITY = new LogIdentity(7, 8);
    private static final String FIRST = "0000000000000000-0000000000000000.wal";

    private final SimDisk log = new SimDisk("wal");
    private final SimDisk snapshots = new SimDisk("snap");

    @BeforeAll
    static void quiet() {
        StorageWarnings.off();
    }

    @Test
    void new_log_is_empty() {
        RecoveredLog created = storage().create(IDENTITY);
        created.log().close();
        RecoveredLog recovered = recover();
        assertThat(recovered.identity()).isEqualTo(IDENTITY);
        assertThat(recovered.snapshot()).isEqualTo(Snapshot.NONE);
        assertThat(recovered.hardState()).isEqualTo(HardState.INITIAL);
        assertThat(recovered.entries()).isEmpty();
    }

    @Test
    void existing_log_is_not_overwritten_and_missing_log_is_not_read() {
        try (MemberStorage storage = storage()) {
            assertThat(storage.exists()).isFalse();
            assertThatThrownBy(storage::recover).hasMessageContaining("no WAL");
            storage.create(IDENTITY);
            assertThat(storage.exists()).isTrue();
            assertThatThrownBy(() -> storage.create(IDENTITY)).hasMessageContaining("already");
        }
    }

    @Test
    void identity_is_read_from_the_head_without_opening_the_log() {
        try (MemberStorage storage = storage()) {
            assertThat(storage.identity()).isEmpty();
            storage.create(IDENTITY);
            assertThat(storage.identity()).contains(IDENTITY);
        }
    }

    @Test
    void a_damaged_head_has_no_identity() {
        storage().create(IDENTITY).log().close();
        try (DiskFile file = log.open(FIRST)) {
            file.write(ByteBuffer.wrap(new byte[] {77}), 20);
        }
        try (MemberStorage storage = storage()) {
            assertThatThrownBy(storage::identity).isInstanceOf(StorageException.class);
        }
    }

    @Test
    void snapshots_without_a_log_are_not_treated_as_a_new_member() {
        try (MemberStorage storage = storage()) {
            storage.snapshots().save(new Snapshot(new EntryId(1, 5), Membership.ofVoters(7), Payload.EMPTY));
            assertThatThrownBy(() -> storage.create(IDENTITY)).hasMessageContaining("WAL is missing");
        }
    }

    @Test
    void commit_index_and_term_are_raised_to_what_the_log_proves() {
        write(out -> {
            out.marker(new SnapshotMarker(new EntryId(4, 9), Membership.ofVoters(7)));
            out.entry(entry(5, 10));
            out.hardState(new HardState(3, 2, 1));
        });
        saveSnapshot(4, 9);
        RecoveredLog recovered = recover();
        assertThat(recovered.hardState()).isEqualTo(new HardState(5, 0, 9));
        assertThat(recovered.entries()).containsExactly(entry(5, 10));
        assertThat(recovered.snapshot().at()).isEqualTo(new EntryId(4, 9));
    }

    @Test
    void hard_state_with_an_older_term_is_detected_as_a_corrupt_entry() {
        write(out -> {
            out.entry(entry(3, 1));
            out.hardState(new HardState(3, 2, 1));
            out.hardState(new HardState(0, 3, 2));
        });
        assertThatThrownBy(this::recover).isInstanceOf(StorageException.class).hasMessageContaining("term=0");
    }

    @Test
    void entry_that_overwrites_a_committed_one_is_detected_as_a_corrupt_hard_state() {
        write(out -> {
            out.entry(entry(3, 1));
            out.entry(entry(3, 2));
            out.hardState(new HardState(3, 2, 2));
            out.entry(entry(2, 2));
        });
        assertThatThrownBy(this::recover).isInstanceOf(StorageException.class).hasMessageContaining("committed");
    }

    @Test
    void stale_entries_that_etcd_left_after_a_snapshot_are_ignored() {
        write(out -> {
            out.marker(new SnapshotMarker(new EntryId(4, 9), Membership.ofVoters(7)));
            out.entry(entry(3, 10));
            out.entry(entry(3, 11));
        });
        saveSnapshot(4, 9);
        assertThat(recover().entries()).isEmpty();
    }

    @Test
    void replaced_entries_with_terms_below_and_above_that_of_the_snapshot_leave_no_gap() {
        write(out -> {
            List.of(entry(1, 1), entry(1, 2), entry(3, 3)).forEach(out::entry);
            List.of(entry(2, 1), entry(4, 2)).forEach(out::entry);
            out.marker(new SnapshotMarker(new EntryId(2, 1), Membership.ofVoters(7)));
        });
        saveSnapshot(2, 1);
        assertThat(recover().entries()).containsExactly(entry(4, 2));
    }

    @Test
    void stale_entries_that_etcd_left_are_ignored_even_if_their_term_is_newer_than_the_snapshot() {
        write(out -> {
            List.of(entry(3, 1), entry(3, 2)).forEach(out::entry);
            out.marker(new SnapshotMarker(new EntryId(2, 1), Membership.ofVoters(7)));
        });
        saveSnapshot(2, 1);
        assertThat(recover().entries()).isEmpty();
    }

    @Test
    void entries_that_etcd_wrote_before_the_marker_of_the_snapshot_that_they_follow_are_kept() {
        write(out -> {
            List.of(entry(1, 1), entry(1, 2), entry(1, 3)).forEach(out::entry);
            List.of(entry(2, 3), entry(2, 4)).forEach(out::entry);
            out.hardState(new HardState(2, 0, 3));
            out.marker(new SnapshotMarker(new EntryId(2, 2), Membership.ofVoters(7)));
        });
        saveSnapshot(2, 2);
        assertThat(recover().entries()).containsExactly(entry(2, 3), entry(2, 4));
    }

    @Test
    void snapshot_whose_marker_was_lost_is_removed_so_that_it_does_not_count_as_the_newest() {
        write(out -> out.entry(entry(1, 1)));
        saveSnapshot(4, 9);
        assertThat(recover().snapshot()).isEqualTo(Snapshot.NONE);
        assertThat(snapshots.list()).isEmpty();
    }

    @Test
    void installed_snapshot_replaces_what_the_same_batch_wrote_before_it() {
        HardState hardState = new HardState(5, 2, 11);
        try (MemberStorage storage = storage()) {
            RecoveredLog created = storage.create(IDENTITY);
            Snapshot installed = new Snapshot(new EntryId(4, 9), Membership.ofVoters(7), Payload.EMPTY);
            storage.snapshots().save(installed);
            created.log()
                    .persist(List.of(
                            WalWrite.of(List.of(entry(1, 1), entry(1, 2))),
                            WalWrite.restart(
                                    SnapshotMarker.of(installed),
                                    Optional.of(hardState),
                                    List.of(entry(5, 10), entry(5, 11)))));
        }
        RecoveredLog recovered = recover();
        assertThat(recovered.snapshot().at()).isEqualTo(new EntryId(4, 9));
        assertThat(recovered.entries()).containsExactly(entry(5, 10), entry(5, 11));
        assertThat(recovered.hardState()).isEqualTo(hardState);
    }

    @Test
    void entry_with_a_lower_index_replaces_all_after_it() {
        write(out -> {
            LongStream.rangeClosed(1, 5).forEach(index -> out.entry(entry(1, index)));
            out.entry(entry(2, 3));
        });
        assertThat(recover().entries()).containsExactly(entry(1, 1), entry(1, 2), entry(2, 3));
    }

    @Test
    void gap_between_entries_is_rejected_with_file_and_offset() {
        write(out -> {
            out.entry(entry(1, 1));
            out.entry(entry(1, 3));
        });
        assertRejected("has a gap");
    }

    @Test
    void huge_and_negative_indexes_are_rejected_without_allocating() {
        for (long index : new long[] {Long.MAX_VALUE, Long.MIN_VALUE, -1, 0, 1L << 40}) {
            write(out -> out.entry(entry(1, index)));
            assertRejected(index <= 0 ? "has the invalid term/index" : "has a gap");
        }
    }

    @Test
    void commit_index_after_the_last_entry_is_rejected() {
        write(out -> {
            out.entry(entry(1, 1));
            out.hardState(new HardState(1, 1, 2));
        });
        assertRejected("the commit index is 2");
    }

    @Test
    void marker_without_a_usable_snapshot_that_the_log_needs_is_rejected() {
        write(out -> {
            out.entry(entry(1, 1));
            out.marker(new SnapshotMarker(new EntryId(2, 50), Membership.ofVoters(7)));
            out.entry(entry(2, 51));
        });
        assertRejected("whose file is missing or damaged");
    }

    @Test
    void marker_without_a_usable_snapshot_that_the_log_does_without_is_skipped() {
        write(out -> {
            out.entry(entry(1, 1));
            out.entry(entry(1, 2));
            out.marker(new SnapshotMarker(new EntryId(1, 2), Membership.ofVoters(7)));
        });
        assertThat(recover().entries()).containsExactly(entry(1, 1), entry(1, 2));
    }

    @Test
    void missing_and_foreign_segments_are_rejected() {
        fillThreeSegments(log, IDENTITY);
        List<String> segments = log.list();
        String middle = segments.get(1);
        SimDisk other = new SimDisk("wal");
        fillThreeSegments(other, new LogIdentity(9, 9));

        SimDisk mixed = log.copy();
        try (DiskFile file = mixed.create(middle)) {
            file.write(ByteBuffer.wrap(other.bytes(other.list().get(1))), 0);
        }
        assertThatThrownBy(() -> recover(mixed)).hasMessageContaining("checksum");

        log.delete(middle);
        assertThatThrownBy(() -> recover(log)).hasMessageContaining("a WAL segment is missing");
    }

    @Test
    void damage_that_could_be_torn_is_rejected_by_name_in_all_but_the_newest_segment() {
        fillThreeSegments(log, IDENTITY);
        String older = log.list().get(1);
        for (int from : new int[] {256, 400}) {
            SimDisk damaged = log.copy();
            erase(damaged, older, from, 368);
            assertThatThrownBy(() -> recover(damaged)).hasMessageContaining(older + ", byte ");
        }
    }

    @Test
    void records_before_the_oldest_snapshot_are_read_only_if_no_snapshot_is_usable() {
        fillThreeSegments(log, IDENTITY);
        try (MemberStorage storage = storage()) {
            storage.recover()
                    .log()
                    .persist(List.of(WalWrite.of(new SnapshotMarker(new EntryId(1, 60), Membership.ofVoters(7)))));
        }
        saveSnapshot(1, 60);
        erase(log, FIRST, 400, 368);
        RecoveredLog recovered = recover();
        assertThat(recovered.snapshot().at()).isEqualTo(new EntryId(1, 60));
        assertThat(recovered.entries()).hasSize(10);
        String file = snapshots.list().stream()
                .filter(name -> name.endsWith(".snap"))
                .findFirst()
                .orElseThrow();
        erase(snapshots, file, 8, 8);
        assertThatThrownBy(this::recover).hasMessageContaining(FIRST + ", byte ");
    }

    @Test
    void head_of_the_newest_segment_was_durable_before_its_name_and_cannot_be_torn() {
        fillThreeSegments(log, IDENTITY);
        String newest = log.list().get(log.list().size() - 1);
        for (int from = 0; from < 64; from += 8) {
            SimDisk damaged = log.copy();
            erase(damaged, newest, from, 1024 - from);
            assertThatThrownBy(() -> recover(damaged)).hasMessageContaining(newest + ", byte ");
        }
    }

    private static void erase(SimDisk disk, String name, int from, int length) {
        try (DiskFile file = disk.open(name)) {
            file.write(ByteBuffer.allocate(length), from);
        }
    }

    @Test
    void partly_created_log_is_ignored_and_created_again() {
        log.cutPowerAfterWrites(4);
        assertThatThrownBy(() -> storage().create(IDENTITY)).isInstanceOf(StorageException.class);
        log.crash(new SplittableRandom(1), CrashMode.KEEP_ALL);
        assertThat(log.list()).isNotEmpty();
        try (MemberStorage storage = storage()) {
            assertThat(storage.exists()).isFalse();
            storage.create(IDENTITY);
        }
        assertThat(recover().entries()).isEmpty();
    }

    @Test
    void torn_tail_is_kept_aside_and_erased() {
        write(out -> {
            out.entry(entry(1, 1));
            out.entry(new Entry(EntryType.NORMAL, 1, 2, Payload.wrap(new byte[2000])));
        });
        byte[] torn = log.bytes(FIRST);
        int firstHole = 1024;
        Arrays.fill(torn, firstHole, firstHole + 512, (byte) 0);
        torn[300] = 1;
        try (DiskFile file = log.open(FIRST)) {
            file.write(ByteBuffer.wrap(torn), 0);
        }
        assertThat(recover().entries()).containsExactly(entry(1, 1));
        assertThat(log.bytes(FIRST + ".broken")).isEqualTo(torn);
        assertThat(log.bytes(FIRST)).hasSize(torn.length);
    }

    @Test
    void second_opener_is_rejected_until_the_first_is_done() {
        MemberStorage first = storage();
        assertThatThrownBy(this::storage).isInstanceOf(StorageException.class).hasMessageContaining("in use");
        first.close();
        storage().close();
    }

    private void fillThreeSegments(SimDisk disk, LogIdentity identity) {
        try (MemberStorage storage =
                MemberStorage.on(disk, new SimDisk("snap"), WalOptions.ofSegmentBytes(1024), Runnable::run)) {
            RecoveredLog created = storage.create(identity);
            for (long index = 1; index <= 70; index++) {
                created.log().persist(List.of(WalWrite.of(new HardState(1, 1, index - 1), List.of(entry(1, index)))));
            }
        }
        disk.list().stream().filter(name -> !name.endsWith(".wal")).forEach(disk::delete);
        assertThat(disk.list()).hasSizeGreaterThanOrEqualTo(3);
    }

    private void saveSnapshot(long term, long index) {
        try (MemberStorage storage = storage()) {
            storage.snapshots().save(new Snapshot(new EntryId(term, index), Membership.ofVoters(7), Payload.EMPTY));
        }
    }

    /** Creates a log with exactly these records after its head. */
    private void write(Consumer<RecordWriter> records) {
        RecordWriter out = new RecordWriter(0);
        out.crc();
        out.metadata(IDENTITY);
        out.marker(SnapshotMarker.ZERO);
        records.accept(out);
        replace(out);
    }

    private void replace(RecordWriter out) {
        try (DiskFile file = log.create(FIRST)) {
            file.write(ByteBuffer.allocate(8192), 0);
            file.write(out.content(), 0);
        }
    }

    private void assertRejected(String reason) {
        assertThatThrownBy(this::recover)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(FIRST + ", byte ")
                .hasMessageContaining(reason);
    }

    private RecoveredLog recover() {
        return recover(log);
    }

    private RecoveredLog recover(SimDisk disk) {
        try (MemberStorage storage =
                MemberStorage.on(disk, snapshots, WalOptions.ofSegmentBytes(8192), Runnable::run)) {
            return storage.recover();
        }
    }

    private MemberStorage storage() {
        return MemberStorage.on(log, snapshots, WalOptions.ofSegmentBytes(8192), Runnable::run);
    }

    private static Entry entry(long term, long index) {
        return new Entry(EntryType.NORMAL, term, index, Payload.utf8("entry " + index));
    }
}
