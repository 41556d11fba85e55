package dev.pharos.server.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.server.api.grpc.LeaseService.LeaseKeepAliveCall;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class LeaseKeepAliveCallTest {
    private final ManualServerCall<LeaseKeepAliveResponse> client = new ManualServerCall<>();
    private final List<Long> asked = new ArrayList<>();
    private final List<CompletableFuture<LeaseKeepAliveResponse>> renewals = new ArrayList<>();
    private final LeaseKeepAliveCall call = new LeaseKeepAliveCall(client, this::renew, ended -> {});

    private CompletionStage<LeaseKeepAliveResponse> renew(long id) {
        if (id < 0) {
            throw new RequestRejectedException(EtcdError.NO_LEADER);
        }
        asked.add(id);
        CompletableFuture<LeaseKeepAliveResponse> renewal = new CompletableFuture<>();
        renewals.add(renewal);
        return renewal;
    }

    @Test
    void no_request_is_read_before_the_client_is_ready() {
        assertThat(client.requested()).isZero();
        client.grantCapacity(1);
        assertThat(client.requested()).isEqualTo(1);
    }

    @Test
    void the_next_request_is_read_after_the_previous_response() {
        client.grantCapacity(5);
        call.onNext(request(7));
        assertThat(client.requested()).isEqualTo(1);

        answer(0, 7);
        assertThat(client.requested()).isEqualTo(2);
        call.onNext(request(8));
        answer(1, 8);
        assertThat(asked).containsExactly(7L, 8L);
        assertThat(client.sent()).extracting(LeaseKeepAliveResponse::getID).containsExactly(7L, 8L);
    }

    @Test
    void a_slow_client_pauses_its_requests() {
        client.grantCapacity(1);
        call.onNext(request(7));
        answer(0, 7);
        assertThat(client.requested()).isEqualTo(1);

        client.grantCapacity(1);
        assertThat(client.requested()).isEqualTo(2);
    }

    @Test
    void a_half_closed_stream_ends_after_the_last_response() {
        client.grantCapacity(5);
        call.onNext(request(7));
        call.onCompleted();
        assertThat(client.isCompleted()).isFalse();

        answer(0, 7);
        assertThat(client.sent()).hasSize(1);
        assertThat(client.isCompleted()).isTrue();
    }

    @Test
    void a_half_closed_idle_stream_ends_at_once() {
        client.grantCapacity(5);
        call.onCompleted();

        assertThat(client.isCompleted()).isTrue();
    }

    @Test
    void an_error_ends_the_stream() {
        client.grantCapacity(5);
        call.onNext(request(7));
        renewals.get(0).completeExceptionally(new RequestRejectedException(EtcdError.NO_LEADER));

        assertThat(client.failure()).isNotNull().hasMessageContaining("etcdserver: no leader");

        ManualServerCall<LeaseKeepAliveResponse> second = new ManualServerCall<>();
        new LeaseKeepAliveCall(second, this::renew, ended -> {}).onNext(request(-1));
        assertThat(second.failure()).isNotNull().hasMessageContaining("etcdserver: no leader");
    }

    @Test
    void nothing_is_sent_after_a_cancellation() {
        client.grantCapacity(5);
        call.onNext(request(7));
        call.onError(Status.CANCELLED.asRuntimeException());
        answer(0, 7);

        assertThat(client.sent()).isEmpty();
        assertThat(client.isClosed()).isFalse();
    }

    private void answer(int place, long id) {
        renewals.get(place)
                .complete(
                        LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(60).build());
    }

    private static LeaseKeepAliveRequest request(long id) {
        return LeaseKeepAliveRequest.newBuilder().setID(id).build();
    }
}
