package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Requests;
import dev.pharos.client.internal.channel.ConnectionOptions.KeepAlive;
import dev.pharos.client.internal.channel.ConnectionOptions.MessageLimits;
import dev.pharos.client.internal.channel.ScriptedMember.Behavior;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class StreamingCallTest {
    private final ScriptedMember one = ScriptedMember.start();
    private final ScriptedMember two = ScriptedMember.start();
    private final ClusterChannel channel = open(Duration.ofSeconds(2), one.endpoint(), two.endpoint());

    private static ClusterChannel open(Duration dialTimeout, String... endpoints) {
        ConnectionOptions options = new ConnectionOptions(
                Stream.of(endpoints).map(Endpoint::parse).toList(),
                Optional.empty(),
                Optional.of(new ConnectionOptions.Login(() -> Optional.of("me"), () -> List.of("secret"), true)),
                dialTimeout,
                new KeepAlive(Duration.ZERO, Duration.ZERO),
                MessageLimits.defaults(),
                Duration.ofMinutes(1),
                true);
        return ClusterChannel.open(options, ClientMetrics.NONE);
    }

    @AfterEach
    void close() {
        channel.close();
        one.close();
        two.close();
    }

    /** Sends lease renewals on a stream and collects the responses. */
    private static final class RenewalClient implements StreamListener<LeaseKeepAliveResponse> {
        private final BlockingQueue<LeaseKeepAliveResponse> answers = new LinkedBlockingQueue<>();
        private final CompletableFuture<Optional<CallFailedException>> end = new CompletableFuture<>();
        private final RequestStream<LeaseKeepAliveRequest> stream;

        RenewalClient(ClusterChannel channel) {
            stream = channel.open(LeaseGrpc.getLeaseKeepAliveMethod(), this, LeaderRequirement.REQUIRED);
        }

        void renew() {
            stream.request(1);
            stream.send(LeaseKeepAliveRequest.newBuilder().setID(7).build());
        }

        long nextLease() throws InterruptedException {
            LeaseKeepAliveResponse answer = answers.poll(60, TimeUnit.SECONDS);
            return answer == null ? 0 : answer.getID();
        }

        @Override
        public void onMessage(LeaseKeepAliveResponse message) {
            answers.add(message);
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            end.complete(failure);
        }
    }

    private void put(String key) {
        channel.call(RpcRequest.of(KVGrpc.getPutMethod(), Requests.put(key, ""), Requests.TIMEOUT))
                .join();
    }

    @Test
    void a_stream_without_a_response_fails_and_the_next_one_goes_to_a_serving_member() throws InterruptedException {
        put("a");
        RenewalClient first = new RenewalClient(channel);
        first.renew();
        assertThat(first.nextLease()).isEqualTo(7);
        ScriptedMember chosen = one.puts().isEmpty() ? two : one;
        chosen.setBehavior(Behavior.UNRESPONSIVE);
        first.renew();
        assertThat(first.end.join().orElseThrow().code()).isEqualTo(Status.Code.UNAVAILABLE);
        RenewalClient second = new RenewalClient(channel);
        second.renew();
        assertThat(second.nextLease()).isEqualTo(7);
    }

    @Test
    void after_failing_over_the_next_stream_uses_a_new_connection() throws InterruptedException {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(one.endpoint());
                ClusterChannel patient = open(Duration.ofHours(1), proxy.endpoint())) {
            RenewalClient first = new RenewalClient(patient);
            first.renew();
            assertThat(first.nextLease()).isEqualTo(7);
            proxy.dropRequests();
            proxy.healNewConnections();
            first.stream.failOver();
            RenewalClient second = new RenewalClient(patient);
            second.renew();
            assertThat(second.nextLease()).isEqualTo(7);
        }
    }

    @Test
    void a_stream_is_reopened_with_a_new_token_when_its_token_is_rejected() throws InterruptedException {
        put("a");
        one.forgetTokens();
        two.forgetTokens();
        RenewalClient client = new RenewalClient(channel);
        client.renew();
        assertThat(client.nextLease()).isEqualTo(7);
        assertThat(one.logins() + two.logins()).isEqualTo(2);
    }

    @Test
    void a_stream_without_a_reachable_server_waits_until_it_is_closed() {
        one.close();
        two.close();
        RenewalClient client = new RenewalClient(channel);
        client.renew();
        assertThat(client.end).isNotDone();
        client.stream.close();
        assertThat(client.end.join().orElseThrow().code()).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void a_stream_of_a_closed_channel_fails_at_once() {
        channel.close();
        assertThat(new RenewalClient(channel).end).isDone();
    }
}
