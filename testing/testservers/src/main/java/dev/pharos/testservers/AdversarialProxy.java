package dev.pharos.testservers;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.Answer;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.Call;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC proxy that behaves like the worst network: it holds a request for any time, delivers it after its retry or
 * after the client has cleaned up, and drops responses. It also does so with the calls of a multiplexed stream. Watches
 * and lease renewals pass unchanged, so sessions stay alive.
 *
 * <p>Time is virtual. The client of a held request gets its timeout at once, and the clock advances by one tick with
 * each request. A seed determines the faults; the order in which concurrent requests arrive is not controlled.
 *
 * <p>Thread-safe.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
public final class AdversarialProxy implements AutoCloseable {
    private static final Set<String> WRITES = Set.of(
            "etcdserverpb.KV/Txn",
            "etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange",
            "pharospb.Turns/Release",
            "pharospb.Counters/Add",
            "pharospb.Queues/Claim");
    private static final Set<String> OTHER_TARGETS = Set.of(
            "etcdserverpb.KV/Range",
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseRevoke",
            "pharospb.Turns/AwaitTurn");
    private static final Status TIMEOUT = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
    private static final long NEVER = Long.MAX_VALUE;

    private static final MethodDescriptor.Marshaller<ByteString> RAW = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString message) {
            return message.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    };

    private record HeldRequest(long due, Supplier<CompletableFuture<Response>> delivery) {}

    private record Response(Status status, ByteString message) {}

    private final ManagedChannel upstream;
    private final Server server;

    // Guarded by this.
    private final Queue<HeldRequest> held = new PriorityQueue<>(Comparator.comparingLong(HeldRequest::due));
    private final List<CompletableFuture<Response>> delivered = new ArrayList<>();
    private @Nullable Random faults;
    private int writesToHold;
    private volatile @Nullable Status rejection;
    private long now;
    private int faultCount;

    private AdversarialProxy(String endpoint, ServerKind kind) throws IOException {
        upstream = NettyChannelBuilder.forTarget(endpoint).usePlaintext().build();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String method, @Nullable String authority) {
                        return ServerMethodDefinition.create(
                                describe(method),
                                isTarget(method) ? AdversarialProxy.this::intercept : AdversarialProxy.this::relay);
                    }
                });
        if (kind == ServerKind.PHAROS) {
            builder.addService(ServerServiceDefinition.builder(CallsGrpc.SERVICE_NAME)
                    .addMethod(CallsGrpc.getMultiplexMethod(), this::demultiplex)
                    .build());
        }
        server = builder.build().start();
    }

    /** Starts a proxy that forwards all requests until it is told otherwise. */
    public static AdversarialProxy forServer(String endpoint, ServerKind kind) {
        try {
            return new AdversarialProxy(endpoint, kind);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The address for clients, as {@code host:port}. */
    public String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    /** From now on, holds one request in five, and drops one response in ten. */
    public synchronized void startFaults(long seed) {
        faults = new Random(seed);
    }

    /** Forwards new requests normally again. Requests that are held stay so until {@link #deliverAll}. */
    public synchronized void stopFaults() {
        faults = null;
        rejection = null;
    }

    /** Rejects all unary calls until {@link #stopFaults}, as a revoked permission would. Leases are still renewed. */
    public void rejectWith(Status status) {
        rejection = status;
    }

    /** Holds the next write until {@link #deliverAll}. Each further call holds one more write. */
    public synchronized void holdNextWrite() {
        writesToHold++;
    }

    /** The number of requests that were held, and of responses that were dropped. */
    public synchronized int faultCount() {
        return faultCount;
    }

    /** Delivers all held requests, and waits until the server has answered all late writes. */
    public void deliverAll() {
        List<CompletableFuture<Response>> late;
        synchronized (this) {
            deliverUntil(NEVER);
            late = List.copyOf(delivered);
            delivered.clear();
        }
        late.forEach(CompletableFuture::join);
    }

    private void deliverUntil(long time) {
        while (!held.isEmpty() && held.element().due() <= time) {
            delivered.add(held.remove().delivery().get());
        }
    }

    private static boolean isReadOnly(String method, ByteString request) {
        try {
            return method.endsWith("/Txn")
                    && TxnRequest.parseFrom(request).getSuccessList().stream().allMatch(RequestOp::hasRequestRange);
        } catch (InvalidProtocolBufferException malformed) {
            return false;
        }
    }

    private static boolean isTarget(String method) {
        return WRITES.contains(method) || OTHER_TARGETS.contains(method);
    }

    /** Decides what happens to a unary request, and returns what its client sees. */
    private synchronized CompletableFuture<Response> handle(String method, ByteString request, Metadata headers) {
        Status rejected = rejection;
        if (rejected != null) {
            faultCount++;
            return CompletableFuture.completedFuture(new Response(rejected, ByteString.EMPTY));
        }
        Supplier<CompletableFuture<Response>> delivery = () -> forward(method, request, headers);
        Random random = isTarget(method) ? faults : null;
        if (random != null) {
            deliverUntil(++now);
        }
        int draw = random == null ? -1 : random.nextInt(10);
        if (writesToHold > 0 && WRITES.contains(method) && !isReadOnly(method, request)) {
            writesToHold--;
            held.add(new HeldRequest(NEVER, delivery));
        } else if (random != null && draw < 2) {
            // From before the retry to long after the end of the test. A late read changes nothing.
            if (WRITES.contains(method) || method.contains("Lease")) {
                held.add(new HeldRequest(now + (1L << random.nextInt(12)), delivery));
            }
        } else if (draw == 2) {
            faultCount++;
            return delivery.get().thenApply(dropped -> new Response(TIMEOUT, ByteString.EMPTY));
        } else {
            return delivery.get();
        }
        faultCount++;
        return CompletableFuture.completedFuture(new Response(TIMEOUT, ByteString.EMPTY));
    }

    private CompletableFuture<Response> forward(String method, ByteString request, Metadata headers) {
        CompletableFuture<Response> response = new CompletableFuture<>();
        // A request that is on its way doesn't share the deadline or the cancellation of its call.
        Context.ROOT.run(() -> {
            ClientCall<ByteString, ByteString> call = upstream.newCall(describe(method), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        private ByteString message = ByteString.EMPTY;

                        @Override
                        public void onMessage(ByteString received) {
                            message = received;
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            response.complete(new Response(status, message));
                        }
                    },
                    copyOf(headers));
            call.request(2);
            call.sendMessage(request);
            call.halfClose();
        });
        return response;
    }

    private static Metadata copyOf(Metadata headers) {
        Metadata copy = new Metadata();
        copy.merge(headers);
        return copy;
    }

    private ServerCall.Listener<ByteString> intercept(ServerCall<ByteString, ByteString> call, Metadata headers) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(ByteString request) {
                handle(call.getMethodDescriptor().getFullMethodName(), request, headers)
                        .thenAccept(response -> {
                            call.sendHeaders(new Metadata());
                            if (response.status().isOk()) {
                                call.sendMessage(response.message());
                            }
                            call.close(response.status(), new Metadata());
                        });
            }
        };
    }

    private ServerCall.Listener<CallBatch> demultiplex(ServerCall<CallBatch, AnswerBatch> stream, Metadata headers) {
        stream.sendHeaders(new Metadata());
        stream.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(CallBatch batch) {
                for (Call call : batch.getCallsList()) {
                    // A call without a method is a cancellation, which this network loses.
                    if (!call.getMethod().isEmpty()) {
                        handle(call.getMethod(), call.getRequest(), headers)
                                .thenAccept(response -> answer(stream, call, response));
                    }
                }
            }
        };
    }

    private static void answer(ServerCall<CallBatch, AnswerBatch> stream, Call call, Response response) {
        Answer.Builder answer = Answer.newBuilder()
                .setId(call.getId())
                .setResponse(response.message())
                .setCode(response.status().getCode().value())
                .setMessage(Objects.requireNonNullElse(response.status().getDescription(), ""));
        synchronized (stream) {
            stream.sendMessage(AnswerBatch.newBuilder().addAnswers(answer).build());
        }
    }

    private ServerCall.Listener<ByteString> relay(ServerCall<ByteString, ByteString> from, Metadata headers) {
        ClientCall<ByteString, ByteString> to = upstream.newCall(from.getMethodDescriptor(), CallOptions.DEFAULT);
        to.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata received) {
                        from.sendHeaders(received);
                    }

                    @Override
                    public void onMessage(ByteString message) {
                        from.sendMessage(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        from.close(status, trailers);
                    }
                },
                headers);
        to.request(Integer.MAX_VALUE);
        from.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(ByteString message) {
                to.sendMessage(message);
            }

            @Override
            public void onHalfClose() {
                to.halfClose();
            }
        };
    }

    private static MethodDescriptor<ByteString, ByteString> describe(String method) {
        return MethodDescriptor.newBuilder(RAW, RAW)
                .setFullMethodName(method)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .build();
    }

    @Override
    public void close() {
        server.shutdownNow();
        upstream.shutdownNow();
    }
}
