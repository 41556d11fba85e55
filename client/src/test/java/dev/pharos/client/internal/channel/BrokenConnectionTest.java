package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.testservers.FaultInjectingProxy;
import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The connection ends just as the client sends a request, as it does when a member is killed. */
@Timeout(120)
final class BrokenConnectionTest {
    /** In about every second round, the client notices the end between queueing the request and writing it. */
    private static final int ROUNDS = 30;

    private final ScriptedMember member = ScriptedMember.start();
    private final FaultInjectingProxy proxy = FaultInjectingProxy.forServer(member.endpoint());
    private final Client client = Client.builder()
            .endpoints(List.of(proxy.endpoint()))
            .callTimeout(Requests.TIMEOUT)
            .build();

    @AfterEach
    void close() {
        client.close();
        proxy.close();
        member.close();
    }

    private void connectAndBreak() {
        client.kv().get("connected");
        proxy.breakConnections();
    }

    @Test
    void a_read_is_retried() {
        for (int round = 0; round < ROUNDS; round++) {
            connectAndBreak();
            assertThat(client.kv().get("a")).isEmpty();
        }
    }

    @Test
    void a_write_is_applied_at_most_once() {
        for (int round = 0; round < ROUNDS; round++) {
            String key = "key" + round;
            connectAndBreak();
            try {
                client.kv().put(key, "");
                assertThat(member.puts()).contains(key);
            } catch (CallOutcomeUnknownException lost) {
                assertThat(lost.code()).isEqualTo(Status.Code.UNAVAILABLE);
            }
        }
        assertThat(member.puts()).doesNotHaveDuplicates();
    }
}
