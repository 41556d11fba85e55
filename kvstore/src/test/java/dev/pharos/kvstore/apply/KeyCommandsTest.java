package dev.pharos.kvstore.apply;

import static dev.pharos.kvstore.apply.Commands.command;
import static dev.pharos.kvstore.apply.Commands.compact;
import static dev.pharos.kvstore.apply.Commands.grant;
import static dev.pharos.kvstore.apply.Commands.revoke;
import static dev.pharos.kvstore.validation.TestRequests.bytes;
import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.everything;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.CompactionResponse;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyCommandsTest extends MachineFixture {
    private static final long LEASE = 77;

    @Test
    void the_first_write_of_a_new_store_gets_revision_2() {
        assertThat(machine.store().revision()).isEqualTo(1);
        assertThat(store("a", "1", 0).getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void a_header_contains_cluster_member_term_and_new_revision() {
        ResponseHeader header = store("a", "1", 0).getHeader();

        assertThat(header)
                .isEqualTo(ResponseHeader.newBuilder()
                        .setClusterId(MachineUnderTest.CLUSTER)
                        .setMemberId(MachineUnderTest.MEMBER)
                        .setRaftTerm(MachineUnderTest.TERM)
                        .setRevision(2)
                        .build());
    }

    @Test
    void each_entry_of_a_batch_has_its_own_revision() {
        List<AppliedResult> outcomes =
                machine.apply(command(put("a", "1")), command(put("b", "1")), command(delete("a")));

        assertThat(outcomes.get(0).response(PutResponse.class).getHeader().getRevision())
                .isEqualTo(2);
        assertThat(outcomes.get(1).response(PutResponse.class).getHeader().getRevision())
                .isEqualTo(3);
        assertThat(outcomes.get(2)
                        .response(DeleteRangeResponse.class)
                        .getHeader()
                        .getRevision())
                .isEqualTo(4);
    }

    @Test
    void the_previous_pair_is_returned_if_requested() {
        PutResponse first =
                answer(command(put("a", "1").toBuilder().setPrevKv(true).build()), PutResponse.class);
        PutResponse second =
                answer(command(put("a", "2").toBuilder().setPrevKv(true).build()), PutResponse.class);

        assertThat(first.hasPrevKv()).isFalse();
        assertThat(second.getPrevKv()).isEqualTo(pair("a", "1", new Metadata(2, 2, 1, 0)));
    }

    @Test
    void a_put_can_keep_the_value_or_the_lease() {
        machine.applyOne(grant(LEASE, 60));
        store("a", "1", LEASE);
        machine.applyOne(command(put("a", "2").toBuilder().setIgnoreLease(true).build()));
        assertThat(get("a")).isEqualTo(pair("a", "2", new Metadata(2, 3, 2, LEASE)));

        machine.applyOne(command(put("a", "").toBuilder().setIgnoreValue(true).build()));
        assertThat(get("a")).isEqualTo(pair("a", "2", new Metadata(2, 4, 3, 0)));
        assertThat(machine.parts().leases().keysOf(LEASE)).isEmpty();
    }

    @Test
    void a_missing_lease_is_reported_before_a_missing_key() {
        assertRejected(
                command(put("a", "", LEASE).toBuilder().setIgnoreValue(true).build()), EtcdError.LEASE_NOT_FOUND);
    }

    @Test
    void a_put_fails_if_the_previous_entry_revoked_its_lease() {
        machine.applyOne(grant(LEASE, 60));
        store("a", "1", LEASE);

        List<AppliedResult> outcomes = machine.apply(
                revoke(LEASE),
                command(put("b", "1", LEASE)),
                command(put("a", "2").toBuilder().setIgnoreLease(true).build()));

        assertThat(outcomes.get(0)
                        .response(LeaseRevokeResponse.class)
                        .getHeader()
                        .getRevision())
                .isEqualTo(3);
        assertThat(error(outcomes.get(1))).isEqualTo(EtcdError.LEASE_NOT_FOUND);
        assertThat(error(outcomes.get(2))).isEqualTo(EtcdError.KEY_NOT_FOUND);
        assertThat(machine.store().revision()).isEqualTo(3);
    }

    @Test
    void a_delete_returns_the_deleted_pairs_in_key_order() {
        store("b", "2", 0);
        store("a", "1", 0);
        store("d", "4", 0);
        DeleteRangeResponse response =
                answer(command(delete("a", "d").toBuilder().setPrevKv(true).build()), DeleteRangeResponse.class);

        assertThat(response.getDeleted()).isEqualTo(2);
        assertThat(response.getPrevKvsList())
                .containsExactly(pair("a", "1", new Metadata(3, 3, 1, 0)), pair("b", "2", new Metadata(2, 2, 1, 0)));
        assertThat(response.getHeader().getRevision()).isEqualTo(5);
    }

    @Test
    void a_range_in_the_log_sees_earlier_entries() {
        List<AppliedResult> outcomes = machine.apply(command(put("a", "1")), command(range("a")));
        RangeResponse response = outcomes.get(1).response(RangeResponse.class);

        assertThat(response.getKvsList()).containsExactly(pair("a", "1", new Metadata(2, 2, 1, 0)));
        assertThat(response.getHeader().getMemberId()).isEqualTo(MachineUnderTest.MEMBER);
        assertThat(response.getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void a_key_belongs_to_the_lease_of_its_last_put() {
        machine.apply(grant(1, 60), grant(2, 60));
        store("a", "1", 1);
        store("a", "2", 2);
        assertThat(machine.parts().leases().keysOf(1)).isEmpty();
        assertThat(machine.parts().leases().keysOf(2)).containsExactly(Bytes.fromUtf8("a"));

        machine.applyOne(command(delete("a")));
        assertThat(machine.parts().leases().keysOf(2)).isEmpty();
    }

    @Test
    void revoking_a_lease_deletes_its_keys_in_one_revision_sorted() {
        machine.applyOne(grant(LEASE, 60));
        store("b", "1", LEASE);
        store("a", "1", LEASE);
        store("c", "1", 0);
        machine.commits.clear();

        assertThat(answer(revoke(LEASE), LeaseRevokeResponse.class).getHeader().getRevision())
                .isEqualTo(5);
        assertThat(machine.commits).singleElement().satisfies(batch -> {
            assertThat(batch.events()).extracting(event -> event.key().toUtf8()).containsExactly("a", "b");
            assertThat(batch.events()).allMatch(event -> event.revision() == 5);
        });
        assertRejected(revoke(LEASE), EtcdError.LEASE_NOT_FOUND);
    }

    @Test
    void a_grant_returns_the_effective_ttl() {
        LeaseGrantResponse negative = answer(grant(-5, -10), LeaseGrantResponse.class);

        assertThat(negative.getID()).isEqualTo(-5);
        assertThat(negative.getTTL()).isEqualTo(2);
        assertRejected(grant(-5, 60), EtcdError.LEASE_EXISTS);
        assertRejected(grant(6, 9_000_000_001L), EtcdError.LEASE_TTL_TOO_LARGE);
        assertRejected(grant(0, 60), EtcdError.LEASE_NOT_FOUND);
    }

    @Test
    void compactions_to_compacted_or_future_revisions_are_rejected() {
        store("a", "1", 0);
        store("a", "2", 0);

        assertRejected(compact(4), EtcdError.FUTURE_REVISION);
        assertThat(answer(compact(3), CompactionResponse.class).getHeader().getRevision())
                .isEqualTo(3);
        assertRejected(compact(3), EtcdError.COMPACTED);
        assertRejected(compact(-1), EtcdError.COMPACTED);
    }

    @Test
    void a_compaction_reports_when_the_records_are_removed() {
        store("a", "1", 0);
        store("a", "2", 0);

        assertThat(machine.applyOne(compact(3))
                        .backgroundWork()
                        .toCompletableFuture()
                        .thenApply(done -> true))
                .succeedsWithin(Duration.ofSeconds(20));
    }

    @Test
    void a_rejected_command_has_no_effect() {
        machine.applyOne(grant(LEASE, 60));
        store("a", "1", LEASE);
        Map<String, String> before = machine.rows();
        machine.commits.clear();
        machine.apply(
                command(put("a", "2", 999)),
                grant(LEASE, 5),
                revoke(998),
                compact(50),
                command(put("x", "").toBuilder().setIgnoreValue(true).build()));

        assertThat(machine.rows()).isEqualTo(before);
        assertThat(machine.store().revision()).isEqualTo(2);
        assertThat(machine.commits).isEmpty();
        assertThat(machine.parts().leases().leaseOf(Bytes.fromUtf8("a"))).isEqualTo(LEASE);
        assertThat(machine.machine().recovered().applied().index()).isEqualTo(machine.lastIndex());
    }

    private PutResponse store(String key, String value, long lease) {
        return answer(command(put(key, value, lease)), PutResponse.class);
    }

    private KeyValue get(String key) {
        RangeResponse all = answer(command(everything()), RangeResponse.class);
        return all.getKvsList().stream()
                .filter(pair -> pair.getKey().toStringUtf8().equals(key))
                .findFirst()
                .orElseThrow();
    }

    static KeyValue pair(String key, String value, Metadata metadata) {
        return KeyValue.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setCreateRevision(metadata.createRevision())
                .setModRevision(metadata.modRevision())
                .setVersion(metadata.version())
                .setLease(metadata.lease())
                .build();
    }

    private <T extends Message> T answer(InternalRaftRequest.Builder request, Class<T> type) {
        return machine.applyOne(request).response(type);
    }

    private void assertRejected(InternalRaftRequest.Builder request, EtcdError error) {
        AppliedResult appliedResult = machine.applyOne(request);
        assertThatThrownBy(() -> appliedResult.response(Message.class)).isInstanceOf(RequestRejectedException.class);
        assertThat(error(appliedResult)).isEqualTo(error);
    }

    static EtcdError error(AppliedResult appliedResult) {
        try {
            appliedResult.response(Message.class);
        } catch (RequestRejectedException rejectedException) {
            return rejectedException.error();
        }
        throw new AssertionError("not refused");
    }
}
