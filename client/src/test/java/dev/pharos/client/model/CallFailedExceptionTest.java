package dev.pharos.client.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import java.io.EOFException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CallFailedExceptionTest {
    private static boolean isTransient(Status status) {
        return CallFailedException.of(status, Outcome.NOT_APPLIED).isTransient();
    }

    @Test
    void temporary_failures_are_transient() {
        assertThat(isTransient(EtcdError.NO_LEADER.toStatus())).isTrue();
        assertThat(isTransient(EtcdError.TOO_MANY_REQUESTS.toStatus())).isTrue();
        assertThat(CallFailedException.timeout(Outcome.UNKNOWN, Duration.ofSeconds(5), EndpointFailures.NONE)
                        .isTransient())
                .isTrue();
    }

    @Test
    void rejections_and_a_closed_client_are_not_transient() {
        assertThat(isTransient(EtcdError.PERMISSION_DENIED.toStatus())).isFalse();
        assertThat(isTransient(EtcdError.COMPACTED.toStatus())).isFalse();
        CallFailedException closure = CallFailedException.clientClosed(Outcome.NOT_APPLIED);
        assertThat(closure.isTransient()).isFalse();
        assertThat(closure.isClientClosed()).isTrue();
    }

    @Test
    void a_connection_failure_without_a_message_is_described() {
        assertThat(ErrorHints.describeConnectionFailure(Status.UNAVAILABLE.withCause(new ClosedChannelException())))
                .hasToString("the connection was closed before the server responded");
        assertThat(ErrorHints.describeConnectionFailure(Status.UNAVAILABLE.withCause(new EOFException())))
                .hasToString("java.io.EOFException");
    }

    @Test
    void a_rethrown_exception_keeps_its_type_and_message() {
        CallFailedException failure =
                CallFailedException.timeout(Outcome.UNKNOWN, Duration.ofSeconds(5), EndpointFailures.of("a:1 is down"));
        assertThat(failure.rethrown())
                .isInstanceOf(CallOutcomeUnknownException.class)
                .hasMessage(failure.getMessage())
                .hasCause(failure);
    }
}
