package dev.pharos.wire.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetryPolicyTest {
    private static final Status NOT_SENT = Status.UNAVAILABLE.withDescription("there is no connection available");

    @Test
    void reads_are_repeated_when_the_server_is_unavailable_and_only_then() {
        assertThat(codesRetried(RetryPolicy.REPEATABLE)).containsExactly(Status.Code.UNAVAILABLE);
    }

    @Test
    void streams_are_opened_again_after_unavailable_and_internal() {
        assertThat(codesRetried(RetryPolicy.STREAM))
                .containsExactlyInAnyOrder(Status.Code.UNAVAILABLE, Status.Code.INTERNAL);
    }

    @Test
    void writes_are_repeated_only_if_they_never_left() {
        assertThat(codesRetried(RetryPolicy.ONCE)).isEmpty();
        assertThat(RetryPolicy.ONCE.retries(EtcdError.TIMEOUT.toStatus())).isFalse();
        assertThat(RetryPolicy.ONCE.retries(NOT_SENT)).isTrue();
        assertThat(RetryPolicy.ONCE.retries(Status.UNAVAILABLE.withDescription("there is no address available")))
                .isTrue();
        assertThat(RetryPolicy.ONCE.retries(Status.UNKNOWN.withDescription(NOT_SENT.getDescription())))
                .isFalse();
    }

    private static Stream<Status.Code> codesRetried(RetryPolicy policy) {
        return Arrays.stream(Status.Code.values()).filter(code -> policy.retries(code.toStatus()));
    }
}
