package dev.pharos.kvstore.apply;

import static dev.pharos.kvstore.apply.Commands.command;
import static dev.pharos.kvstore.apply.Commands.compact;
import static dev.pharos.kvstore.apply.Commands.grant;
import static dev.pharos.kvstore.apply.KeyCommandsTest.error;
import static dev.pharos.kvstore.apply.KeyCommandsTest.pair;
import static dev.pharos.kvstore.validation.TestRequests.OPEN_END;
import static dev.pharos.kvstore.validation.TestRequests.absent;
import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.either;
import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static dev.pharos.kvstore.validation.TestRequests.when;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp.ResponseCase;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TxnCommandsTest extends MachineFixture {
    @Test
    void all_changes_of_a_transaction_have_one_revision() {
        machine.applyOne(command(put("z", "0")));
        machine.commits.clear();
        TxnResponse response = run(txn(op(put("b", "1")), op(delete("z")), op(put("a", "1"))));

        assertThat(response.getHeader().getRevision()).isEqualTo(3);
        assertThat(machine.commits)
                .singleElement()
                .satisfies(batch -> assertThat(batch.events())
                        .extracting(event -> event.revision() + "." + event.sub() + event.key())
                        .containsExactly("3.0\"b\"", "3.1\"z\"", "3.2\"a\""));
    }

    @Test
    void a_transaction_without_changes_keeps_the_revision() {
        assertThat(run(txn(op(delete("a")), op(range("a")))).getHeader().getRevision())
                .isEqualTo(1);
        assertThat(run(txn()).getHeader().getRevision()).isEqualTo(1);
    }

    @Test
    void responses_have_the_order_and_the_revisions_of_the_operations() {
        machine.applyOne(command(put("a", "1")));
        TxnResponse response =
                run(txn(op(range("a")), op(delete("none")), op(put("b", "1")), op(range("b")), op(delete("a"))));

        assertThat(response.getResponsesList())
                .extracting(ResponseOp::getResponseCase)
                .containsExactly(
                        ResponseCase.RESPONSE_RANGE,
                        ResponseCase.RESPONSE_DELETE_RANGE,
                        ResponseCase.RESPONSE_PUT,
                        ResponseCase.RESPONSE_RANGE,
                        ResponseCase.RESPONSE_DELETE_RANGE);
        assertThat(response.getResponses(0).getResponseRange().getHeader()).isEqualTo(onlyRevision(2));
        assertThat(response.getResponses(1).getResponseDeleteRange().getHeader())
                .isEqualTo(onlyRevision(2));
        assertThat(response.getResponses(2).getResponsePut().getHeader()).isEqualTo(onlyRevision(3));
        assertThat(response.getResponses(3).getResponseRange().getHeader()).isEqualTo(onlyRevision(3));
        assertThat(response.getResponses(3).getResponseRange().getKvsList())
                .containsExactly(pair("b", "1", new Metadata(3, 3, 1, 0)));
        assertThat(response.getResponses(4).getResponseDeleteRange().getDeleted())
                .isEqualTo(1);
    }

    private static ResponseHeader onlyRevision(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    @Test
    void the_compares_choose_the_branch() {
        TxnRequest create = when(absent("a"), either(List.of(op(put("a", "1"))), List.of(op(range("a")))));

        assertThat(run(create).getSucceeded()).isTrue();
        TxnResponse second = run(create);
        assertThat(second.getSucceeded()).isFalse();
        assertThat(second.getResponses(0).getResponseRange().getKvs(0))
                .isEqualTo(pair("a", "1", new Metadata(2, 2, 1, 0)));
    }

    @Test
    void nested_transactions_choose_their_own_branches() {
        TxnRequest yes = when(absent("none"), either(List.of(op(put("a", "1"))), List.of(op(put("x", "1")))));
        TxnRequest no =
                when(absent("k"), either(List.of(op(put("y", "1"))), List.of(op(txn(op(put("b", "1")), op(yes))))));
        machine.applyOne(command(put("k", "0")));
        TxnResponse response = run(txn(op(no), op(range("a"))));

        TxnResponse outer = response.getResponses(0).getResponseTxn();
        assertThat(outer.getSucceeded()).isFalse();
        assertThat(outer.getHeader()).isEqualTo(ResponseHeader.getDefaultInstance());
        assertThat(outer.getResponses(0)
                        .getResponseTxn()
                        .getResponses(1)
                        .getResponseTxn()
                        .getSucceeded())
                .isTrue();
        assertThat(value("a")).isEqualTo("1");
        assertThat(value("b")).isEqualTo("1");
        assertThat(response.getResponses(1).getResponseRange().getCount()).isEqualTo(1);
    }

    @Test
    void a_rejected_operation_rejects_the_whole_transaction() {
        machine.apply(grant(5, 60), command(put("a", "1", 5)));
        Map<String, String> before = machine.rows();

        assertRejected(txn(op(put("b", "1")), op(put("c", "1", 99))), EtcdError.LEASE_NOT_FOUND);
        assertRejected(txn(op(delete("a")), op(keepValue("c"))), EtcdError.KEY_NOT_FOUND);
        assertRejected(txn(op(put("a", "2")), op(at(range("a"), 3))), EtcdError.FUTURE_REVISION);
        assertRejected(txn(op(put("a", "2")), op(txn(op(keepValue("c"))))), EtcdError.KEY_NOT_FOUND);
        assertThat(machine.rows()).isEqualTo(before);
        assertThat(machine.store().revision()).isEqualTo(2);
        assertThat(machine.parts().leases().keysOf(5)).hasSize(1);
    }

    @Test
    void operations_of_the_other_branch_are_not_checked() {
        TxnRequest request = when(absent("a"), either(List.of(op(put("a", "1"))), List.of(op(put("b", "1", 99)))));

        assertThat(run(request).getSucceeded()).isTrue();
    }

    @Test
    void a_range_at_a_compacted_revision_rejects_the_transaction() {
        for (int i = 0; i < 4; i++) {
            machine.applyOne(command(put("a", "" + i)));
        }
        List<AppliedResult> outcomes = machine.apply(
                compact(4), command(txn(op(put("b", "1")), op(at(range("a"), 3)))), command(put("c", "1")));

        assertThat(error(outcomes.get(1))).isEqualTo(EtcdError.COMPACTED);
        assertThat(machine.store().revision()).isEqualTo(6);
        assertThat(value("c")).isEqualTo("1");
        assertThat(exists("b")).isFalse();
    }

    @Test
    void a_range_at_the_compact_revision_is_allowed() {
        for (int i = 0; i < 4; i++) {
            machine.applyOne(command(put("a", "" + i)));
        }
        machine.applyOne(compact(3));
        TxnResponse response = run(txn(op(put("a", "new")), op(at(range("a"), 3)), op(at(range("a"), 5))));

        assertThat(response.getResponses(1)
                        .getResponseRange()
                        .getKvs(0)
                        .getValue()
                        .toStringUtf8())
                .isEqualTo("1");
        assertThat(response.getResponses(2)
                        .getResponseRange()
                        .getKvs(0)
                        .getValue()
                        .toStringUtf8())
                .isEqualTo("3");
    }

    @Test
    void a_value_deleted_earlier_in_the_transaction_cannot_be_kept() {
        machine.apply(grant(5, 60), command(put("c", "1", 5)));
        Map<String, String> before = machine.rows();

        assertRejected(txn(op(delete("b", OPEN_END)), op(keepValue("c"))), EtcdError.KEY_NOT_FOUND);
        assertRejected(
                txn(
                        op(delete("b", OPEN_END)),
                        op(put("c", "2").toBuilder().setIgnoreLease(true).build())),
                EtcdError.KEY_NOT_FOUND);
        assertRejected(txn(op(txn(op(delete("b", OPEN_END)))), op(txn(op(keepValue("c"))))), EtcdError.KEY_NOT_FOUND);
        assertThat(machine.rows()).isEqualTo(before);
    }

    @Test
    void large_responses_end_the_batch_early() {
        ByteString value = ByteString.copyFrom(new byte[3 << 20]);
        machine.applyOne(command(put("a", "").toBuilder().setValue(value).build()));
        InternalRaftRequest.Builder reading = command(txn(op(put("b", "1")), op(range("a"))));
        long before = machine.lastIndex();
        machine.apply(reading.clone(), reading.clone(), reading.clone(), reading.clone(), reading.clone());

        assertThat(machine.answeredAt()).endsWith(before + 2, before + 2, before + 4, before + 4, before + 5);
    }

    @Test
    void a_kept_value_can_be_deleted_afterwards() {
        machine.applyOne(command(put("c", "1")));
        TxnResponse response = run(txn(op(keepValue("c")), op(delete("b", OPEN_END))));

        assertThat(response.getResponses(1).getResponseDeleteRange().getDeleted())
                .isEqualTo(1);
        assertThat(exists("c")).isFalse();
    }

    @Test
    void a_key_that_is_created_again_has_version_1() {
        machine.applyOne(command(put("c", "1")));
        run(txn(op(delete("b", OPEN_END)), op(put("c", "2"))));

        assertThat(get("c").getKvs(0)).isEqualTo(pair("c", "2", new Metadata(3, 3, 1, 0)));
    }

    private static PutRequest keepValue(String key) {
        return put(key, "").toBuilder().setIgnoreValue(true).build();
    }

    private static RangeRequest at(RangeRequest range, long revision) {
        return range.toBuilder().setRevision(revision).build();
    }

    private TxnResponse run(TxnRequest request) {
        return machine.applyOne(command(request)).response(TxnResponse.class);
    }

    private void assertRejected(TxnRequest request, EtcdError why) {
        assertThat(error(machine.applyOne(command(request)))).isEqualTo(why);
    }

    private RangeResponse get(String key) {
        return machine.applyOne(command(range(key))).response(RangeResponse.class);
    }

    private String value(String key) {
        return get(key).getKvs(0).getValue().toStringUtf8();
    }

    private boolean exists(String key) {
        return get(key).getCount() > 0;
    }

    /** Requests have at most the nesting that gRPC accepts, and are one level deeper in the log. */
    @Test
    void a_transaction_with_the_maximum_nesting_is_applied() throws Exception {
        TxnRequest deep = txn(op(put("a", "1")));
        for (int level = 0; level < 48; level++) {
            deep = txn(op(deep));
        }
        assertThat(TxnRequest.parseFrom(deep.toByteArray())).isEqualTo(deep);

        run(deep);
        assertThat(value("a")).isEqualTo("1");
    }

    @Test
    void an_unknown_operation_has_no_effect() {
        assertThat(run(txn(RequestOp.getDefaultInstance(), op(put("a", "1")))).getResponsesList())
                .hasSize(2);
    }
}
