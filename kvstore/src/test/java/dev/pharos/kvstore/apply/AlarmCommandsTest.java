package dev.pharos.kvstore.apply;

import static dev.pharos.kvstore.apply.Commands.alarm;
import static dev.pharos.kvstore.apply.Commands.command;
import static dev.pharos.kvstore.apply.Commands.compact;
import static dev.pharos.kvstore.apply.Commands.grant;
import static dev.pharos.kvstore.apply.Commands.revoke;
import static dev.pharos.kvstore.apply.KeyCommandsTest.error;
import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.either;
import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AlarmCommandsTest extends MachineFixture {
    @BeforeEach
    void fill() {
        machine.apply(grant(1, 60), command(put("a", "1", 1)));
    }

    @Test
    void nospace_rejects_additions_and_allows_everything_else() {
        List<AppliedResult> outcomes = machine.apply(
                alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE, 7),
                command(put("b", "1")),
                grant(2, 60),
                command(either(List.of(op(range("a"))), List.of(op(txn(op(put("b", "1"))))))));
        assertThat(outcomes.subList(1, 4)).allMatch(appliedResult -> error(appliedResult) == EtcdError.NO_SPACE);

        assertCarriedOut(
                command(range("a")), command(txn(op(delete("x")))), compact(2), command(delete("a")), revoke(1));
    }

    @Test
    void corrupt_rejects_all_changes_and_takes_precedence_over_nospace() {
        machine.apply(
                alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE, 7), alarm(AlarmAction.ACTIVATE, AlarmType.CORRUPT, 8));

        assertThat(machine.apply(
                        command(put("b", "1")),
                        command(range("a")),
                        command(delete("a")),
                        command(txn(op(range("a")))),
                        compact(2),
                        grant(2, 60),
                        revoke(1)))
                .allMatch(appliedResult -> error(appliedResult) == EtcdError.CORRUPT);
        assertThat(list(AlarmType.NONE)).hasSize(2);
    }

    @Test
    void an_alarm_takes_precedence_over_other_errors() {
        machine.applyOne(alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE, 7));

        assertThat(error(machine.applyOne(command(put("b", "1", 99))))).isEqualTo(EtcdError.NO_SPACE);
        assertThat(error(machine.applyOne(grant(1, 60)))).isEqualTo(EtcdError.NO_SPACE);
    }

    @Test
    void alarms_are_listed_raised_and_cleared_one_by_one() {
        assertThat(change(AlarmAction.ACTIVATE, AlarmType.NOSPACE, 7)).containsExactly(member(7, AlarmType.NOSPACE));
        assertThat(change(AlarmAction.ACTIVATE, AlarmType.NOSPACE, 7)).containsExactly(member(7, AlarmType.NOSPACE));
        change(AlarmAction.ACTIVATE, AlarmType.CORRUPT, 7);
        change(AlarmAction.ACTIVATE, AlarmType.NOSPACE, -1);

        assertThat(list(AlarmType.NONE))
                .containsExactlyInAnyOrder(
                        member(7, AlarmType.NOSPACE), member(7, AlarmType.CORRUPT), member(-1, AlarmType.NOSPACE));
        assertThat(list(AlarmType.CORRUPT)).containsExactly(member(7, AlarmType.CORRUPT));
        assertThat(change(AlarmAction.DEACTIVATE, AlarmType.NOSPACE, 0)).isEmpty();
        assertThat(change(AlarmAction.DEACTIVATE, AlarmType.NOSPACE, 7)).containsExactly(member(7, AlarmType.NOSPACE));
        assertThat(change(AlarmAction.DEACTIVATE, AlarmType.NOSPACE, 7)).isEmpty();
        assertThat(change(AlarmAction.ACTIVATE, AlarmType.NONE, 7)).isEmpty();
        assertThat(list(AlarmType.NONE)).hasSize(2);
    }

    @Test
    void unknown_alarm_actions_and_types_have_no_effect() {
        InternalRaftRequest.Builder odd = alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE, 7);
        odd.getAlarmBuilder().setActionValue(9);
        assertThat(machine.applyOne(odd).response(AlarmResponse.class).getAlarmsList())
                .isEmpty();

        odd.getAlarmBuilder().setAction(AlarmAction.ACTIVATE).setAlarmValue(9);
        machine.applyOne(odd);
        assertThat(list(AlarmType.NONE)).isEmpty();
    }

    private void assertCarriedOut(InternalRaftRequest.Builder... commands) {
        assertThat(machine.apply(commands))
                .allSatisfy(appliedResult ->
                        assertThat(appliedResult.response(Message.class)).isNotNull());
    }

    private List<AlarmMember> list(AlarmType type) {
        return change(AlarmAction.GET, type, 0);
    }

    private List<AlarmMember> change(AlarmAction action, AlarmType type, long member) {
        return machine.applyOne(alarm(action, type, member))
                .response(AlarmResponse.class)
                .getAlarmsList();
    }

    private static AlarmMember member(long id, AlarmType type) {
        return AlarmMember.newBuilder().setMemberID(id).setAlarm(type).build();
    }
}
