package dev.pharos.server.network;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * The service {@code pharospb.Calls}: a stream that carries unary calls. Each of them passes the same interceptors and
 * tracers as a separate RPC, so permissions, shares, audit and metrics can't differ. Thread-safe.
 */
public final class MultiplexService {
    /** Each stream gets its own event loop time slices. A client needs more streams only when its token changes. */
    private static final int MAX_STREAMS_PER_CONNECTION = 8;

    private static final AttributeKey<Semaphore> PERMITS = AttributeKey.valueOf(MultiplexService.class, "permits");

    private final FairBudget memory;
    private final GrpcServerConfig services;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final Set<MultiplexStream> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /**
     * Creates the service.
     *
     * @param services the services whose calls the stream carries
     */
    public MultiplexService(GrpcServerConfig services, FairBudget memory) {
        this.memory = memory;
        this.services = services;
        // A request is shorter than its batch, whose length the listener has checked.
        services.services().stream()
                .flatMap(service -> LimitedCall.limit(service, services, Integer.MAX_VALUE, true).getMethods().stream())
                .filter(method -> Rpc.of(method.getMethodDescriptor()).has(Rpc.Trait.MULTIPLEXED))
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }

    /** Returns the services together with this one. */
    public GrpcServerConfig allServices() {
        List<ServerServiceDefinition> all = new ArrayList<>(services.services());
        all.add(ServerServiceDefinition.builder(CallsGrpc.getServiceDescriptor())
                .addMethod(CallsGrpc.getMultiplexMethod(), this::open)
                .build());
        return new GrpcServerConfig(
                all, services.interceptors(), services.tracers(), services.responseLimits(), services.maxOperations());
    }

    private ServerCall.Listener<CallBatch> open(ServerCall<CallBatch, AnswerBatch> call, Metadata headers) {
        Http2Call http2 = Objects.requireNonNull(Http2Call.current());
        Attribute<Semaphore> ofConnection = http2.ctx().channel().attr(PERMITS);
        ofConnection.setIfAbsent(new Semaphore(MAX_STREAMS_PER_CONNECTION));
        Semaphore permits = ofConnection.get();
        if (!permits.tryAcquire()) {
            call.close(EtcdError.TOO_MANY_REQUESTS.toStatus(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        MultiplexStream stream =
                new MultiplexStream(call, headers, methods, services.tracers(), http2, memory, ended -> {
                    if (streams.remove(ended)) {
                        permits.release();
                    }
                });
        streams.add(stream);
        call.sendHeaders(new Metadata());
        call.request(1);
        if (isStopping) {
            stream.drain();
        }
        return stream;
    }

    /** Declines all further calls, and ends each stream when its open calls are answered. */
    public void stop() {
        isStopping = true;
        streams.forEach(MultiplexStream::drain);
    }
}
