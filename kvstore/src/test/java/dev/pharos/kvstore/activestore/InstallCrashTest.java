package dev.pharos.kvstore.activestore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.activestore.ActiveStore.SnapshotInstallStep;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFiles;
import dev.pharos.kvstore.datadir.UnusableDataDirException;
import dev.pharos.raft.codec.ProtoWriter;
import dev.pharos.raft.codec.SnapshotCodec;
import dev.pharos.raft.model.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(180)
@Tag("long")
class InstallCrashTest {
    @TempDir
    private Path folder;

    private final EntryLog log = new EntryLog().founded().random(21, 200);

    private MemberUnderTest leader() {
        return MemberUnderTest.start(folder.resolve("leader")).apply(log);
    }

    private MemberUnderTest follower() {
        return MemberUnderTest.start(folder.resolve("follower"));
    }

    /** What the Raft library does at startup if its log starts with the snapshot. */
    private static void restoreIfBehind(MemberUnderTest member, Snapshot snapshot) {
        if (member.applied() < snapshot.at().index()) {
            member.restore(snapshot);
        }
        new ReceivedSnapshotFiles(member.dir).removeAll();
    }

    @ParameterizedTest
    @EnumSource(SnapshotInstallStep.class)
    void a_restart_continues_after_a_crash_at_any_step(SnapshotInstallStep last) throws Exception {
        boolean inPlace = last.compareTo(SnapshotInstallStep.IN_PLACE) >= 0;
        crashAndRecover(last.name(), CrashingInstallProcess.STATUS, inPlace);
    }

    @ParameterizedTest
    @CsvSource({
        "raftBeforeApplySnap, false",
        "applyBeforeOpenSnapshot, false",
        "applyAfterOpenSnapshot, true",
        "raftAfterApplySnap, true"
    })
    void a_restart_continues_after_a_crash_at_a_failpoint(String point, boolean inPlace) throws Exception {
        crashAndRecover(point, CrashingInstallProcess.STATUS_OF_PANIC, inPlace);
    }

    private void crashAndRecover(String last, int status, boolean inPlace) throws Exception {
        try (MemberUnderTest leader = leader()) {
            Snapshot snapshot;
            try (MemberUnderTest follower = follower().apply(log, 50)) {
                snapshot = follower.receiveFrom(leader);
            }
            assertThat(exitAfterInstalling(snapshot, last)).isEqualTo(status);
            try (MemberUnderTest follower = follower()) {
                assertThat(follower.applied()).isEqualTo(inPlace ? snapshot.at().index() : 50);
                assertThat(follower.stores()).hasSize(1);
                restoreIfBehind(follower, snapshot);
                assertThat(follower.facts()).isEqualTo(leader.facts());
                assertThat(follower.received()).isEmpty();
                log.random(22, 40);
                assertThat(follower.apply(log).facts())
                        .isEqualTo(leader.apply(log).facts());
            }
        }
    }

    private int exitAfterInstalling(Snapshot snapshot, String last) throws Exception {
        Path message = folder.resolve("message");
        ProtoWriter encoded = new ProtoWriter();
        SnapshotCodec.write(snapshot, encoded);
        Files.write(message, encoded.toPayload().array());
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        CrashingInstallProcess.class.getName(),
                        folder.resolve("follower").toString(),
                        message.toString(),
                        last)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    @Test
    void a_missing_database_is_reported_by_name() {
        try (MemberUnderTest leader = leader();
                MemberUnderTest follower = follower().apply(log, 60)) {
            Snapshot snapshot = follower.receiveFrom(leader);
            new ReceivedSnapshotFiles(follower.dir).removeAll();
            Map<String, Object> before = follower.facts();
            assertThatThrownBy(() -> follower.restore(snapshot))
                    .isInstanceOf(UnusableDataDirException.class)
                    .hasMessageContaining("failed to find database snapshot file")
                    .hasMessageContaining(
                            String.format("%016x.snap.db", snapshot.at().index()));
            assertThat(follower.facts()).isEqualTo(before);
        }
    }

    @Test
    void a_truncated_database_is_rejected_and_can_be_replaced() throws IOException {
        Snapshot snapshot;
        try (MemberUnderTest leader = leader();
                MemberUnderTest follower = follower().apply(log, 60)) {
            snapshot = follower.receiveFrom(leader);
            Path database = follower.dir.snapshots().resolve(follower.received().get(0));
            byte[] whole = Files.readAllBytes(database);
            Map<String, Object> before = follower.facts();
            for (int length : List.of(0, 100, 4096, whole.length / 2, whole.length - 1)) {
                Files.write(database, Arrays.copyOf(whole, length));
                assertThatThrownBy(() -> follower.restore(snapshot))
                        .as("%d of %d bytes", length, whole.length)
                        .isInstanceOf(UnusableDataDirException.class)
                        .hasMessageContaining("cannot install the snapshot at ")
                        .hasMessageContaining(" from " + database);
            }
            assertThat(follower.facts()).isEqualTo(before);
            assertThat(follower.stores()).containsExactly("kv");
            Files.write(database, whole);
            assertThat(follower.restore(snapshot).facts()).isEqualTo(leader.facts());
        }
    }

    @Test
    void a_damaged_database_is_rejected_or_the_damage_is_irrelevant() throws IOException {
        try (MemberUnderTest leader = leader()) {
            byte[] whole;
            Snapshot snapshot;
            try (MemberUnderTest follower = follower().apply(log, 60)) {
                snapshot = follower.receiveFrom(leader);
                whole = Files.readAllBytes(
                        follower.dir.snapshots().resolve(follower.received().get(0)));
            }
            Random chance = new Random(5);
            int rejected = 0;
            for (int i = 0; i < 40; i++) {
                byte[] damaged = whole.clone();
                damaged[chance.nextInt(damaged.length)] ^= (byte) (1 + chance.nextInt(255));
                try (MemberUnderTest other = MemberUnderTest.start(folder.resolve("other-" + i))) {
                    other.receive(snapshot, damaged);
                    try {
                        other.restore(snapshot);
                    } catch (UnusableDataDirException clear) {
                        rejected++;
                        assertThat(other.stores()).containsExactly("kv");
                        assertThat(other.applied()).isZero();
                    }
                }
            }
            assertThat(rejected).isPositive();
        }
    }

    @Test
    void a_database_newer_than_its_snapshot_is_rejected() throws IOException {
        try (MemberUnderTest leader = MemberUnderTest.start(folder.resolve("leader"));
                MemberUnderTest follower = follower()) {
            Snapshot earlier = follower.receiveFrom(leader.apply(log, 100));
            Snapshot later = follower.receiveFrom(leader.apply(log));
            Path folderOfSnapshots = follower.dir.snapshots();
            Files.delete(folderOfSnapshots.resolve(follower.received().get(0)));
            byte[] body = Files.readAllBytes(
                    folderOfSnapshots.resolve(follower.received().get(0)));
            follower.receive(earlier, body);
            assertThatThrownBy(() -> follower.restore(earlier))
                    .hasMessageContaining("the database is ahead of the snapshot, at index "
                            + later.at().index());
        }
    }
}
