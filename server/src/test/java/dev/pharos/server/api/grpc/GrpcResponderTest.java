package dev.pharos.server.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class GrpcResponderTest {
    private final ManualServerCall<String> client = new ManualServerCall<>();

    @Test
    void a_result_is_sent_and_completes_the_call() {
        CompletableFuture<String> response = new CompletableFuture<>();
        GrpcResponder.send(client, () -> response);
        assertThat(client.isClosed()).isFalse();

        response.complete("done");
        assertThat(client.sent()).containsExactly("done");
        assertThat(client.isCompleted()).isTrue();
    }

    @Test
    void thrown_and_asynchronous_errors_are_sent_alike() {
        GrpcResponder.send(client, () -> {
            throw new RequestRejectedException(EtcdError.EMPTY_KEY);
        });
        ManualServerCall<String> later = new ManualServerCall<>();
        GrpcResponder.send(
                later,
                () -> CompletableFuture.supplyAsync(
                        () -> {
                            throw new RequestRejectedException(EtcdError.EMPTY_KEY);
                        },
                        Runnable::run));
        ManualServerCall<String> now = new ManualServerCall<>();
        GrpcResponder.sendNow(now, () -> {
            throw new RequestRejectedException(EtcdError.EMPTY_KEY);
        });

        for (ManualServerCall<String> each : java.util.List.of(client, later, now)) {
            assertThat(each.sent()).isEmpty();
            assertThat(each.failure())
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            told -> assertThat(told.getStatus())
                                    .extracting(Status::getCode, Status::getDescription)
                                    .containsExactly(Status.Code.INVALID_ARGUMENT, "etcdserver: key is not provided"));
        }
    }

    @Test
    void a_rejected_task_means_too_many_requests() {
        Status status = GrpcResponder.toStatusException(new CompletionException(new RejectedExecutionException("full")))
                .getStatus();

        assertThat(status.getDescription()).isEqualTo("etcdserver: too many requests");
        assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
    }

    @Test
    void a_grpc_status_is_passed_on() {
        StatusRuntimeException known = Status.ABORTED.withDescription("x").asRuntimeException();

        assertThat(GrpcResponder.toStatusException(new CompletionException(known)))
                .isSameAs(known);
        assertThat(GrpcResponder.toStatusException(Status.ABORTED.asException())
                        .getStatus()
                        .getCode())
                .isEqualTo(Status.Code.ABORTED);
    }

    @Test
    void other_failures_are_sent_as_unknown_with_their_message() {
        Status status = GrpcResponder.toStatusException(
                        new CompletionException(new CompletionException(new IllegalStateException("odd"))))
                .getStatus();

        assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
        assertThat(status.getDescription()).isEqualTo("odd");
    }
}
