package dev.pharos.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import dev.pharos.wire.proto.pharospb.CountersGrpc;
import dev.pharos.wire.proto.pharospb.TurnsGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** During a rolling upgrade, a member may accept the multiplexed stream and still lack the newest calls. */
@Timeout(120)
final class OlderMemberTest {
    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final Set<String> unknownMethods = ConcurrentHashMap.newKeySet();

    @Test
    void locks_and_counters_work_without_the_calls_for_releases_and_additions(@TempDir Path folder) throws Exception {
        LocalCluster cluster = resources.push(LocalCluster.start(folder, "--unsafe-no-fsync"));
        Client ofOlder = resources.push(Client.connect(startOlderMember(cluster.endpoint())));
        Client ofNewer = resources.push(Client.connect(cluster.endpoint()));

        LockHandle first = lockOf(ofOlder).acquire(Await.TIMEOUT);
        CompletableFuture<LockHandle> second = lockOf(ofNewer).acquireAsync();
        first.close();
        assertThat(second.join().fencingToken()).isGreaterThan(first.fencingToken());
        second.join().close();

        assertThat(DistributedAtomicLong.of(ofOlder, "n").add(2)).isEqualTo(2);
        assertThat(DistributedAtomicLong.of(ofNewer, "n").add(3)).isEqualTo(5);
        assertThat(DistributedAtomicLong.of(ofOlder, "n").add(4)).isEqualTo(9);
        assertThat(unknownMethods)
                .contains(TurnsGrpc.getReleaseMethod().getFullMethodName())
                .as("the client learns once what the member lacks")
                .doesNotContain(CountersGrpc.getAddMethod().getFullMethodName());
    }

    private DistributedLock lockOf(Client client) {
        return DistributedLock.of(resources.push(Session.open(client, Duration.ofMinutes(10))), "lock");
    }

    /** Returns the endpoint of a proxy that knows only the older methods. */
    private String startOlderMember(String endpoint) throws IOException {
        ManagedChannel member =
                NettyChannelBuilder.forTarget(endpoint).usePlaintext().build();
        resources.push((AutoCloseable) member::shutdownNow);
        Server older = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String host) {
                        return find(name, member);
                    }
                })
                .build()
                .start();
        resources.push((AutoCloseable) older::shutdownNow);
        return "127.0.0.1:" + older.getPort();
    }

    private @Nullable ServerMethodDefinition<?, ?> find(String name, Channel member) {
        if (name.equals(CallsGrpc.getMultiplexMethod().getFullMethodName())) {
            return ServerMethodDefinition.create(CallsGrpc.getMultiplexMethod(), (call, headers) -> declineAll(call));
        }
        Stream<MethodDescriptor<?, ?>> ofEtcd = Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream());
        MethodDescriptor<?, ?> known = Stream.concat(ofEtcd, Stream.of(TurnsGrpc.getAwaitTurnMethod()))
                .filter(method -> method.getFullMethodName().equals(name))
                .findAny()
                .orElse(null);
        if (known == null) {
            unknownMethods.add(name);
            return null;
        }
        return forwarded(known, member);
    }

    /** The client then makes each call alone. */
    private static ServerCall.Listener<CallBatch> declineAll(ServerCall<CallBatch, AnswerBatch> stream) {
        stream.sendHeaders(new Metadata());
        stream.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(CallBatch calls) {
                AnswerBatch.Builder answers = AnswerBatch.newBuilder();
                calls.getCallsList()
                        .forEach(call ->
                                answers.addAnswersBuilder().setId(call.getId()).setDeclined(true));
                stream.sendMessage(answers.build());
            }
        };
    }

    private static <Q, A> ServerMethodDefinition<Q, A> forwarded(MethodDescriptor<Q, A> method, Channel member) {
        return ServerMethodDefinition.create(method, (incoming, headers) -> {
            ClientCall<Q, A> outgoing = member.newCall(method, CallOptions.DEFAULT);
            incoming.sendHeaders(new Metadata());
            outgoing.start(
                    new ClientCall.Listener<A>() {
                        @Override
                        public void onMessage(A response) {
                            incoming.sendMessage(response);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            incoming.close(status, trailers);
                        }
                    },
                    new Metadata());
            outgoing.request(Integer.MAX_VALUE);
            incoming.request(Integer.MAX_VALUE);
            return new ServerCall.Listener<Q>() {
                @Override
                public void onMessage(Q request) {
                    outgoing.sendMessage(request);
                }

                @Override
                public void onHalfClose() {
                    outgoing.halfClose();
                }
            };
        });
    }
}
