package dev.pharos.raft.storage.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.simulation.disk.SimDisk;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.WalWrite;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Damages single bytes of a complete log. Each time, one of these must happen: the start fails and names the file and
 * the position, nothing relevant was damaged, or the damage looks exactly like a torn write at the end, which can only
 * be truncated.
 */
class CorruptionTest {
    private enum Outcome {
        DETECTED,
        HARMLESS,
        CUT
    }

    private Workload workload;
    private final Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    private List<String> segments = List.of();
    private List<LogState> prefixes = List.of();

    private void live(Workload.Script script) {
        workload = new Workload(script);
        assertThat(workload.run()).isTrue();
        segments = workload.log.list().stream()
                .filter(file -> file.endsWith(".wal"))
                .toList();
        prefixes = workload.member().orElseThrow().allStates();
    }

    private void liveInSeveralSegments() {
        live(Workload::rottenLife);
        assertThat(segments).hasSizeGreaterThan(1);
    }

    /**
     * The checksum doesn't cover the type of a record. The first terms are the hard case, because a hard state has its
     * term where an entry has its type.
     */
    @Test
    void a_record_with_another_type_is_detected_or_harmless() {
        live(young -> {
            ScriptedMember member = young.create();
            member.append(new HardState(1, 0, 3), 1, 10, 10, 10);
            member.append(new HardState(2, 2, 3), 4, 0, 30);
            member.hardState(2, 2, 4);
            Entry change = new Entry(EntryType.CHANGE_V2, 2, 6, Payload.utf8("change"));
            member.persist(WalWrite.of(new HardState(2, 2, 5), List.of(change)));
            member.close();
        });
        damageEachType(segments.get(0));
    }

    /** After the installation of a snapshot, only the head of the new segment has the vote. */
    @Test
    void a_hard_state_with_another_type_is_detected_in_the_head_of_a_segment() {
        live(young -> {
            ScriptedMember member = young.create();
            member.append(new HardState(1, 0, 3), 1, 10, 10, 10);
            member.install(
                    new Snapshot(new EntryId(2, 100), Membership.ofVoters(1, 2, 3), Payload.utf8("state")),
                    new HardState(2, 2, 100));
            member.close();
        });
        damageEachType(segments.get(1));
    }

    private void damageEachType(String segment) {
        ByteBuffer log = ByteBuffer.wrap(workload.log.bytes(segment)).order(ByteOrder.LITTLE_ENDIAN);
        for (int record = 0; log.getInt(record) != 0; record += 8 + log.getInt(record) + 7 & ~7) {
            int typeAt = record + 9;
            for (int bit = 0; bit < 8; bit++) {
                int mask = 1 << bit;
                checkDamage(segment, bytes -> {
                    bytes[typeAt] ^= (byte) mask;
                    return bytes;
                });
            }
        }
        assertThat(outcomes).containsKey(Outcome.DETECTED).doesNotContainKey(Outcome.CUT);
    }

    @Test
    @Tag("long")
    void flipped_bits_are_detected_or_harmless_or_look_like_a_torn_tail() {
        liveInSeveralSegments();
        for (String segment : segments) {
            long bits = workload.log.bytes(segment).length * 8L;
            for (long bit = 0; bit < bits; bit += 3) {
                long flipped = bit;
                checkDamage(segment, bytes -> {
                    bytes[(int) (flipped >>> 3)] ^= (byte) (1 << (flipped & 7));
                    return bytes;
                });
            }
        }
        report("flipped bits");
        assertThat(outcomes.get(Outcome.DETECTED)).isGreaterThan(10_000);
        assertThat(outcomes.getOrDefault(Outcome.CUT, 0)).isLessThan(outcomes.get(Outcome.DETECTED) / 100);
    }

    @Test
    @Tag("long")
    void zeroed_ranges_are_detected_or_harmless_or_look_like_a_torn_tail() {
        liveInSeveralSegments();
        for (String segment : segments) {
            int size = workload.log.bytes(segment).length;
            for (int length : new int[] {1, 8, 100, 512, 2048}) {
                for (int from = 0; from + length <= size; from += 4) {
                    int start = from;
                    checkDamage(segment, bytes -> {
                        Arrays.fill(bytes, start, start + length, (byte) 0);
                        return bytes;
                    });
                }
            }
        }
        report("zeroed ranges");
        assertThat(outcomes.get(Outcome.DETECTED)).isGreaterThan(1_000);
    }

    @Test
    @Tag("long")
    void files_cut_short_are_detected_or_harmless_or_look_like_a_torn_tail() {
        liveInSeveralSegments();
        for (String segment : segments) {
            for (int size = workload.log.bytes(segment).length - 1; size >= 0; size -= 3) {
                int length = size;
                checkDamage(segment, bytes -> Arrays.copyOf(bytes, length));
            }
        }
        report("shorter files");
        assertThat(outcomes.get(Outcome.DETECTED)).isGreaterThan(500);
    }

    private void checkDamage(String segment, UnaryOperator<byte[]> damage) {
        byte[] good = workload.log.bytes(segment);
        byte[] bad = damage.apply(good.clone());
        SimDisk log = workload.log.copy();
        try (DiskFile file = log.create(segment)) {
            file.write(ByteBuffer.wrap(bad), 0);
        }
        Outcome outcome = recover(log);
        if (outcome == Outcome.CUT) {
            assertThat(segment).as("only the newest segment is cut").isEqualTo(segments.get(segments.size() - 1));
            assertThat(looksTorn(good, bad)).as("the cut is explained").isTrue();
        }
        outcomes.merge(outcome, 1, Integer::sum);
    }

    private Outcome recover(SimDisk log) {
        try (MemberStorage storage = ScriptedMember.storageOn(log, workload.snapshots.copy())) {
            LogState found = LogState.of(storage.recover());
            assertThat(prefixes).as("nothing is invented").contains(found);
            return found.equals(prefixes.get(prefixes.size() - 1)) ? Outcome.HARMLESS : Outcome.CUT;
        } catch (StorageException e) {
            assertThat(e.getMessage()).matches("[0-9a-f]{16}-[0-9a-f]{16}\\.wal, byte \\d+: .+");
            return Outcome.DETECTED;
        }
    }

    /**
     * Returns whether the damage is a torn write by etcd's rule, with pieces of half a sector: no length, a record
     * beyond the end, or a piece of zeros in it.
     */
    private static boolean looksTorn(byte[] good, byte[] bad) {
        int start = damagedRecord(good, bad);
        if (start + 8 > bad.length) {
            return true;
        }
        long field = ByteBuffer.wrap(bad).order(ByteOrder.LITTLE_ENDIAN).getLong(start);
        long end = start + 8 + (field & 0x00FF_FFFF_FFFF_FFFFL) + 7 & ~7L;
        if (field == 0 || end > bad.length) {
            return true;
        }
        int pieceEnd;
        for (int piece = start; piece < end; piece = pieceEnd) {
            pieceEnd = (piece / 256 + 1) * 256;
            if (isZero(bad, piece, (int) Math.min(end, pieceEnd))) {
                return true;
            }
        }
        return false;
    }

    private static int damagedRecord(byte[] good, byte[] bad) {
        int at = 0;
        while (true) {
            long field = ByteBuffer.wrap(good).order(ByteOrder.LITTLE_ENDIAN).getLong(at);
            int end = (int) (at + 8 + (field & 0x00FF_FFFF_FFFF_FFFFL) + 7 & ~7L);
            if (end > bad.length || !Arrays.equals(good, at, end, bad, at, end)) {
                return at;
            }
            at = end;
        }
    }

    private static boolean isZero(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    private void report(String what) {
        System.out.println(what + ": " + outcomes);
    }
}
