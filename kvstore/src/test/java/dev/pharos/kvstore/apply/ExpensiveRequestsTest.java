package dev.pharos.kvstore.apply;

import static dev.pharos.kvstore.apply.Commands.command;
import static dev.pharos.kvstore.validation.TestRequests.bytes;
import static dev.pharos.kvstore.validation.TestRequests.compare;
import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.ReadMeter;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.proto.etcdserverpb.ApplyLimits;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareResult;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareTarget;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies small, valid, generated requests to large data, and measures what each entry really visits, reads and
 * retains. No estimate precedes them, as if the data had grown after their proposal. The data and the limits are
 * scaled down together.
 */
final class ExpensiveRequestsTest extends MachineFixture {
    private static final ApplyLimits LIMITS = ApplyLimits.newBuilder()
            .setMembership(MachineUnderTest.MEMBER)
            .setVisitedKeys(10_000)
            .setReadBytes(1 << 20)
            .setChangedBytes(100_000)
            .build();
    private static final int SMALL_KEYS = 1_000;
    private static final int LARGE_VALUES = 40;
    private static final long LEASE = 7;
    private static final List<String> PREFIXES = List.of("small/", "small/1", "large/", "long/");

    private final Random random = new Random(Campaigns.seed(7));

    /** The kinds of operations that a generated transaction repeats. */
    private enum Shape {
        COMPARES,
        REWRITES,
        RANGES,
        DELETES,
        ATTACHMENTS
    }

    /** Stores the data, or the part of it that a request has deleted. */
    private void fill() {
        Stream<PutRequest> small = IntStream.range(0, SMALL_KEYS).mapToObj(i -> put("small/" + i, "v"));
        Stream<PutRequest> large = IntStream.range(0, LARGE_VALUES)
                .boxed()
                .flatMap(i ->
                        Stream.of(put("large/" + i, "v".repeat(20_000)), put("long/" + i + "k".repeat(5_000), "v")));
        machine.apply(Stream.concat(small, large)
                .filter(put -> machine.store().view().count(KeyRange.from(put.getKey(), ByteString.EMPTY)) == 0)
                .map(Commands::command)
                .toArray(InternalRaftRequest.Builder[]::new));
        machine.apply(Commands.grant(LEASE, 60));
    }

    private TxnRequest generate(Shape shape) {
        TxnRequest.Builder outer = TxnRequest.newBuilder();
        int width = 1 << random.nextInt(shape == Shape.ATTACHMENTS ? 7 : 4);
        int groups = 1 + random.nextInt(shape == Shape.ATTACHMENTS ? 15 : 5);
        for (int group = 0; group < groups; group++) {
            TxnRequest.Builder nested = TxnRequest.newBuilder();
            for (int i = 0; i < width; i++) {
                add(shape, group * width + i, nested);
            }
            outer.addSuccess(op(nested.build()));
        }
        TxnValidator.validateOperations(outer.build(), 128);
        TxnValidator.validateKeys(outer.build());
        return outer.build();
    }

    private void add(Shape shape, int number, TxnRequest.Builder txn) {
        String from = PREFIXES.get(random.nextInt(PREFIXES.size()));
        String to = from + "~";
        switch (shape) {
            case COMPARES ->
                txn.addCompare(compare(from, CompareTarget.forNumber(random.nextInt(4)), CompareResult.NOT_EQUAL)
                        .setRangeEnd(bytes(to)));
            case REWRITES ->
                txn.addSuccess(op(put("large/" + number, "").toBuilder()
                        .setIgnoreValue(true)
                        .setPrevKv(random.nextBoolean())
                        .build()));
            case RANGES ->
                txn.addSuccess(op(range(from, to).toBuilder()
                        .setLimit(random.nextInt(2))
                        .setKeysOnly(random.nextBoolean())
                        .setCountOnly(random.nextInt(5) == 0)
                        .setSortTargetValue(random.nextInt(5))
                        .setSortOrderValue(random.nextInt(3))
                        .setMinModRevision(random.nextInt(2))
                        .setRevision(random.nextBoolean() ? 0 : SMALL_KEYS)
                        .build()));
            case DELETES ->
                txn.addSuccess(op(delete(from, to).toBuilder()
                        .setPrevKv(random.nextBoolean())
                        .build()));
            case ATTACHMENTS -> txn.addSuccess(op(put("leased/" + random.nextLong(), "", LEASE)));
        }
    }

    /** Applies a command, and returns the limits that it has really exceeded. */
    private List<String> excessOf(InternalRaftRequest.Builder command) {
        ReadMeter reads = machine.machine().reads();
        long keysBefore = reads.keys();
        long bytesBefore = reads.bytes();
        machine.commits.clear();
        machine.apply(command);
        long retained = machine.commits.stream()
                .flatMap(batch -> batch.events().stream())
                .mapToLong(event -> 100L + event.kv().encoded().length())
                .sum();
        // A read notices the limit only after the key or the value that exceeds it.
        return Stream.of(
                        reads.keys() - keysBefore > LIMITS.getVisitedKeys() + 10 ? "visits" : "",
                        reads.bytes() - bytesBefore > LIMITS.getReadBytes() + 21_000 ? "reads" : "",
                        retained > LIMITS.getChangedBytes() ? "retains" : "")
                .filter(limit -> !limit.isEmpty())
                .toList();
    }

    private Set<String> findExcesses(int rounds, UnaryOperator<InternalRaftRequest.Builder> proposer) {
        Set<String> found = new TreeSet<>();
        for (int round = 0; round < rounds; round++) {
            fill();
            for (Shape shape : Shape.values()) {
                excessOf(proposer.apply(command(generate(shape)))).forEach(limit -> found.add(shape + " " + limit));
            }
        }
        excessOf(Commands.revoke(LEASE)).forEach(limit -> found.add("revocation " + limit));
        assertThat(machine.parts().leases().exists(LEASE)).isFalse();
        return found;
    }

    @Test
    @Tag("campaign")
    void no_entry_exceeds_its_limits_and_all_members_agree(@TempDir Path other) {
        assertThat(findExcesses(Campaigns.length(60, 1_000), command -> command.setLimits(LIMITS)))
                .isEmpty();

        try (MachineUnderTest follower = new MachineUnderTest(other)) {
            follower.replay(machine);
            assertThat(follower.rows().equals(machine.rows())).isTrue();
        }
    }

    @Test
    @Tag("long")
    void the_generator_finds_the_poison_entries_if_they_have_no_limits() {
        random.setSeed(7);
        assertThat(findExcesses(30, command -> command))
                .contains(
                        "COMPARES visits",
                        "COMPARES reads",
                        "REWRITES retains",
                        "DELETES retains",
                        "revocation retains");
    }

    @Test
    void compares_of_long_keys_cost_what_was_computed_for_them() {
        fill();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 100; i++) {
            txn.addCompare(compare("long/", CompareTarget.VERSION, CompareResult.NOT_EQUAL)
                    .setRangeEnd(bytes("long0")));
        }
        long keysBefore = machine.machine().reads().keys();

        machine.apply(command(txn.build()).setLimits(LIMITS));

        assertThat(machine.machine().reads().keys() - keysBefore).isEqualTo(100 * LARGE_VALUES);
    }

    @Test
    void a_rejection_names_the_limit_and_keeps_new_members_from_replaying_it() {
        fill();
        assertThat(machine.applyOne(command(delete("small/1", "small/2")).setLimits(LIMITS))
                        .isRejected())
                .isFalse();
        assertThat(machine.machine().requiresSnapshotForNewMembers()).isFalse();
        long revision = machine.store().revision();

        AppliedResult result = machine.applyOne(command(txn(op(put("first", "")), op(delete("small/", "small0"))))
                .setLimits(LIMITS));
        machine.restart();

        assertThatThrownBy(() -> result.response(Object.class))
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        rejection -> assertThat(rejection.advice()).contains("limit of 100000 changed bytes"));
        assertThat(machine.store().revision()).isEqualTo(revision);
        assertThat(machine.machine().requiresSnapshotForNewMembers()).isTrue();
    }

    @Test
    void limits_from_before_the_addition_of_a_member_are_ignored() {
        fill();
        machine.change(StepKind.ADD_VOTER, 2, MemberJson.write(ClusterMember.voter(2, List.of("http://etcd:2380"))));

        assertThat(machine.applyOne(command(delete("small/", "small0")).setLimits(LIMITS))
                        .isRejected())
                .isFalse();
    }

    @Test
    void a_full_lease_keeps_its_keys_writable_also_after_a_restart() {
        machine.apply(Commands.grant(LEASE, 60));
        String key = "k".repeat(60_000);
        Predicate<String> attach =
                name -> !machine.applyOne(command(put(name, "", LEASE)).setLimits(LIMITS))
                        .isRejected();
        assertThat(attach.test(key)).isTrue();
        machine.restart();

        assertThat(attach.test(key + 2)).isFalse();
        assertThat(attach.test(key)).isTrue();
        machine.apply(command(put(key, "without a lease")));
        assertThat(attach.test(key + 2)).isTrue();
    }

    @Test
    void the_keys_of_a_lease_are_authorized_once_until_a_foreign_key_is_attached() {
        LeaseStore leases = machine.parts().leases();
        leases.grant(LEASE, 60);
        AtomicInteger tests = new AtomicInteger();
        Predicate<Bytes> isOwn = key -> tests.incrementAndGet() > 0 && key.startsWith(Bytes.fromUtf8("own/"));
        for (int i = 0; i < 5_000; i++) {
            leases.attach(Bytes.fromUtf8("own/" + i), LEASE);
            assertThat(leases.allKeysMatch(LEASE, isOwn)).isTrue();
        }
        assertThat(tests).hasValueLessThan(10_000);
        assertThat(leases.allKeysMatch(LEASE, key -> false)).isFalse();

        leases.attach(Bytes.fromUtf8("foreign"), LEASE);
        assertThat(leases.allKeysMatch(LEASE, isOwn)).isFalse();
    }
}
