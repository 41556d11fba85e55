package dev.pharos.kvstore.apply;

import static dev.pharos.kvstore.apply.Commands.command;
import static dev.pharos.kvstore.apply.Commands.grant;
import static dev.pharos.kvstore.validation.TestRequests.bytes;
import static dev.pharos.kvstore.validation.TestRequests.compare;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static dev.pharos.kvstore.validation.TestRequests.when;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareResult;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareTarget;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The key "k" was put at revisions 2 and 3, with "new" and lease 9; "l" at 4 with "other". */
class CompareEvaluatorTest extends MachineFixture {
    @BeforeEach
    void fill() {
        machine.apply(grant(9, 60), command(put("k", "old")), command(put("k", "new", 9)), command(put("l", "other")));
    }

    @Test
    void numbers_are_compared_with_every_operator() {
        assertOrder(compare("k", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(2), 0);
        assertOrder(compare("k", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(1), 1);
        assertOrder(compare("k", CompareTarget.CREATE, CompareResult.EQUAL).setCreateRevision(2), 0);
        assertOrder(compare("k", CompareTarget.CREATE, CompareResult.EQUAL).setCreateRevision(9), -1);
        assertOrder(compare("k", CompareTarget.MOD, CompareResult.EQUAL).setModRevision(3), 0);
        assertOrder(compare("k", CompareTarget.MOD, CompareResult.EQUAL).setModRevision(-1), 1);
        assertOrder(compare("k", CompareTarget.LEASE, CompareResult.EQUAL).setLease(9), 0);
        assertOrder(compare("k", CompareTarget.LEASE, CompareResult.EQUAL).setLease(10), -1);
    }

    @Test
    void values_are_compared_as_unsigned_bytes() {
        assertOrder(compare("k", CompareTarget.VALUE, CompareResult.EQUAL).setValue(bytes("new")), 0);
        assertOrder(compare("k", CompareTarget.VALUE, CompareResult.EQUAL).setValue(bytes("ne")), 1);
        assertOrder(compare("k", CompareTarget.VALUE, CompareResult.EQUAL).setValue(bytes("\u00ff")), -1);
    }

    @Test
    void an_absent_key_has_zeros_and_no_value_to_compare() {
        assertOrder(compare("none", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(0), 0);
        assertOrder(compare("none", CompareTarget.CREATE, CompareResult.EQUAL).setCreateRevision(0), 0);
        assertOrder(compare("none", CompareTarget.MOD, CompareResult.EQUAL).setModRevision(1), -1);
        assertOrder(compare("none", CompareTarget.LEASE, CompareResult.EQUAL).setLease(-1), 1);
        for (CompareResult result : CompareResult.values()) {
            if (result != CompareResult.UNRECOGNIZED) {
                assertThat(holds(compare("none", CompareTarget.VALUE, result).setValue(bytes(""))))
                        .as("%s", result)
                        .isFalse();
            }
        }
    }

    @Test
    void a_missing_operand_is_zero_or_empty() {
        assertOrder(compare("k", CompareTarget.VERSION, CompareResult.EQUAL).setLease(2), 1);
        assertOrder(compare("k", CompareTarget.VALUE, CompareResult.EQUAL).setVersion(7), 1);
        assertOrder(compare("none", CompareTarget.MOD, CompareResult.EQUAL).setValue(bytes("x")), 0);
    }

    @Test
    void unknown_targets_compare_as_equal_and_unknown_results_hold() {
        Compare.Builder unknown = Compare.newBuilder().setKey(bytes("k")).setTargetValue(17);

        assertOrder(unknown, 0);
        assertThat(holds(Compare.newBuilder()
                        .setKey(bytes("k"))
                        .setResultValue(17)
                        .setVersion(99)))
                .isTrue();
    }

    @Test
    void every_key_of_a_range_must_satisfy_the_compare() {
        Compare.Builder both = compare("k", CompareTarget.VERSION, CompareResult.GREATER)
                .setVersion(0)
                .setRangeEnd(bytes("z"));

        assertThat(holds(both)).isTrue();
        assertThat(holds(both.clone().setVersion(1))).isFalse();
        assertThat(holds(both.clone().setRangeEnd(bytes("l")).setVersion(1))).isTrue();
    }

    @Test
    void an_empty_range_is_compared_like_an_absent_key() {
        Compare.Builder empty =
                compare("m", CompareTarget.CREATE, CompareResult.EQUAL).setRangeEnd(bytes("z"));

        assertThat(holds(empty.clone().setCreateRevision(0))).isTrue();
        assertThat(holds(empty.clone().setCreateRevision(1))).isFalse();
        assertThat(holds(compare("l", CompareTarget.VALUE, CompareResult.NOT_EQUAL)
                        .setValue(bytes("x"))
                        .setRangeEnd(bytes("a"))))
                .isFalse();
    }

    /** The order of the key's value and the operand, from which all four results follow. */
    private void assertOrder(Compare.Builder compare, int order) {
        assertThat(holds(compare.clone().setResult(CompareResult.EQUAL))).isEqualTo(order == 0);
        assertThat(holds(compare.clone().setResult(CompareResult.NOT_EQUAL))).isEqualTo(order != 0);
        assertThat(holds(compare.clone().setResult(CompareResult.GREATER))).isEqualTo(order > 0);
        assertThat(holds(compare.clone().setResult(CompareResult.LESS))).isEqualTo(order < 0);
    }

    private boolean holds(Compare.Builder compare) {
        return machine.applyOne(command(when(compare.build(), txn())))
                .response(TxnResponse.class)
                .getSucceeded();
    }
}
