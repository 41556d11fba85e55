package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.internal.channel.ScriptedMember.Behavior;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client of two members, of which the active one fails. */
@Timeout(120)
final class FailoverTest {
    private final ScriptedMember one = ScriptedMember.start();
    private final ScriptedMember two = ScriptedMember.start();
    private final Client client = Client.builder()
            .endpoints(List.of(one.endpoint(), two.endpoint()))
            .callTimeout(Requests.TIMEOUT)
            .build();
    private ScriptedMember chosen;
    private ScriptedMember other;

    @BeforeEach
    void choose() {
        client.kv().put("first", "");
        chosen = one.puts().isEmpty() ? two : one;
        other = chosen == one ? two : one;
    }

    @AfterEach
    void close() {
        client.close();
        one.close();
        two.close();
    }

    @Test
    void writes_go_to_another_member_if_one_has_no_leader() {
        chosen.setBehavior(Behavior.NO_LEADER);
        client.kv().put("a", "");
        assertThat(chosen.puts()).containsExactly("first");
        assertThat(other.puts()).containsExactly("a");
    }

    @Test
    void serializable_reads_stay_on_a_member_without_a_leader() {
        chosen.setBehavior(Behavior.NO_LEADER);
        other.setBehavior(Behavior.NO_LEADER);
        client.rpc()
                .kv()
                .range(Requests.range("a").toBuilder().setSerializable(true).build(), Requests.TIMEOUT)
                .join();
        assertThat(chosen.gets()).contains("a");
    }

    @Test
    void a_read_on_an_unresponsive_member_is_retried_on_another_one() {
        chosen.setBehavior(Behavior.UNRESPONSIVE);
        assertThat(client.kv().get("a")).isEmpty();
        assertThat(other.gets()).contains("a");
    }

    @Test
    void a_read_on_a_member_that_shuts_down_is_retried_on_another_one() {
        chosen.setBehavior(Behavior.UNRESPONSIVE);
        CompletableFuture<?> read = client.kv().async().get("a");
        while (chosen.gets().isEmpty()) {
            Thread.onSpinWait();
        }
        chosen.stop();
        read.join();
        assertThat(other.gets()).contains("a");
    }

    @Test
    void a_write_on_an_unresponsive_member_is_not_repeated_but_the_next_one_fails_over() {
        chosen.setBehavior(Behavior.UNRESPONSIVE);
        CompletableFuture<?> lost = client.kv().async().put("lost", "");
        client.kv().get("a");
        client.kv().put("next", "");
        assertThat(other.puts()).containsExactly("next");
        assertThat(lost).isNotDone();
        client.close();
        assertThat(lost)
                .failsWithin(Requests.TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(CallOutcomeUnknownException.class);
    }

    @Test
    void a_write_with_a_lost_response_has_an_unknown_outcome_and_is_not_repeated() {
        chosen.setBehavior(Behavior.WRITE_TIMES_OUT);
        CallOutcomeUnknownException failure = catchThrowableOfType(
                CallOutcomeUnknownException.class, () -> client.kv().put("a", ""));
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failure.is(EtcdError.TIMEOUT)).isTrue();
        assertThat(chosen.puts()).containsExactly("first", "a");
        assertThat(other.puts()).isEmpty();
    }

    @Test
    void a_failed_read_never_has_an_unknown_outcome() {
        chosen.setBehavior(Behavior.UNRESPONSIVE);
        other.setBehavior(Behavior.NO_LEADER);
        assertThatThrownBy(() -> client.kv().withTimeout(Duration.ofSeconds(3)).get("a"))
                .isInstanceOf(CallFailedException.class)
                .isNotInstanceOf(CallOutcomeUnknownException.class)
                .hasMessageContaining(chosen.endpoint() + ": no response")
                .hasMessageContaining(other.endpoint() + ": etcdserver: no leader - the cluster has no quorum");
    }
}
