package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Checks the errors of rejected calls. */
final class RejectedCalls {
    private RejectedCalls() {}

    static void assertRejected(EtcdError error, ThrowingCallable call) {
        Status status = catchThrowableOfType(StatusRuntimeException.class, call).getStatus();
        assertThat(status.getDescription()).isEqualTo(error.message());
        assertThat(status.getCode()).isEqualTo(error.toStatus().getCode());
    }

    /** Repeats a call until it is rejected with this error. The call must not succeed meanwhile. */
    static void awaitRejection(EtcdError error, Runnable call) {
        Await.until("refused with " + error, () -> {
            try {
                call.run();
                throw new AssertionError("not refused");
            } catch (StatusRuntimeException rejection) {
                return error.message().equals(rejection.getStatus().getDescription());
            }
        });
    }
}
