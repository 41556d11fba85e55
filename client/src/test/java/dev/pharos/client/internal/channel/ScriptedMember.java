package dev.pharos.client.internal.channel;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A fake cluster member with a real gRPC server, whose behavior a test can change. */
final class ScriptedMember implements AutoCloseable {
    enum Behavior {
        SERVING,
        /** Rejects requests that require a leader. */
        NO_LEADER,
        /** Accepts requests and never responds. */
        UNRESPONSIVE,
        /** Applies writes and then reports a timeout. */
        WRITE_TIMES_OUT
    }

    private static final Metadata.Key<String> LEADER = Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<String> CALLER_TOKEN = Context.key("token");

    private final Server server;
    private final int port;
    private final AtomicInteger logins = new AtomicInteger();
    private final AtomicInteger revocations = new AtomicInteger();
    private final Set<String> tokens = ConcurrentHashMap.newKeySet();
    private final List<String> puts = new CopyOnWriteArrayList<>();
    private final List<String> gets = new CopyOnWriteArrayList<>();

    private volatile Behavior behavior = Behavior.SERVING;
    private volatile boolean requiresToken;
    private volatile boolean rejectsLogins;

    private ScriptedMember() {
        try {
            NettyServerBuilder builder =
                    NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Stream.<BindableService>of(new KvService(), new LeaseService(), new AuthService(), new ClusterService())
                    .forEach(service ->
                            builder.addService(ServerInterceptors.intercept(service, new RequestInterceptor())));
            server = builder.build().start();
            port = server.getPort();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    static ScriptedMember start() {
        return new ScriptedMember();
    }

    void setBehavior(Behavior next) {
        behavior = next;
    }

    /** Requires an auth token from now on and invalidates all existing ones. */
    void forgetTokens() {
        requiresToken = true;
        tokens.clear();
    }

    /** Invalidates all tokens and issues no new ones. */
    void rejectLogins() {
        rejectsLogins = true;
        forgetTokens();
    }

    String endpoint() {
        return "127.0.0.1:" + port;
    }

    /** Returns the keys that were written to this member. */
    List<String> puts() {
        return puts;
    }

    List<String> gets() {
        return gets;
    }

    int revocations() {
        return revocations.get();
    }

    int logins() {
        return logins.get();
    }

    /** Returns when the server has stopped. Until then, it may still answer calls on open connections. */
    void stop() {
        try {
            if (!server.shutdownNow().awaitTermination(1, TimeUnit.MINUTES)) {
                throw new IllegalStateException("the member did not stop within a minute");
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        stop();
    }

    /** Rejects requests before they reach a service. */
    private final class RequestInterceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (behavior == Behavior.NO_LEADER && headers.containsKey(LEADER)) {
                call.close(EtcdError.NO_LEADER.toStatus(), new Metadata());
                return new ServerCall.Listener<>() {};
            }
            String token = String.valueOf(headers.get(TOKEN));
            boolean isLogin = AuthGrpc.getAuthenticateMethod()
                    .getFullMethodName()
                    .equals(call.getMethodDescriptor().getFullMethodName());
            if (requiresToken && !isLogin && !tokens.contains(token)) {
                call.close(EtcdError.INVALID_AUTH_TOKEN.toStatus(), new Metadata());
                return new ServerCall.Listener<>() {};
            }
            return Contexts.interceptCall(Context.current().withValue(CALLER_TOKEN, token), call, headers, next);
        }
    }

    private <A> void answer(StreamObserver<A> caller, A answer) {
        if (behavior != Behavior.UNRESPONSIVE) {
            caller.onNext(answer);
            caller.onCompleted();
        }
    }

    private final class KvService extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
            gets.add(request.getKey().toStringUtf8());
            answer(caller, RangeResponse.newBuilder().setCount(1).build());
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> caller) {
            puts.add(request.getKey().toStringUtf8());
            if (behavior == Behavior.WRITE_TIMES_OUT) {
                caller.onError(EtcdError.TIMEOUT.toException());
            } else {
                answer(caller, PutResponse.getDefaultInstance());
            }
        }
    }

    private final class LeaseService extends LeaseGrpc.LeaseImplBase {
        /** Applies the revocation and then reports a timeout. */
        @Override
        public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> caller) {
            revocations.incrementAndGet();
            caller.onError(EtcdError.TIMEOUT.toException());
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> caller) {
            return new StreamObserver<>() {
                @Override
                public void onNext(LeaseKeepAliveRequest renewal) {
                    if (behavior != Behavior.UNRESPONSIVE) {
                        caller.onNext(LeaseKeepAliveResponse.newBuilder()
                                .setID(renewal.getID())
                                .setTTL(60)
                                .build());
                    }
                }

                @Override
                public void onError(Throwable end) {
                    // The caller has cancelled the stream.
                }

                @Override
                public void onCompleted() {
                    caller.onCompleted();
                }
            };
        }
    }

    private final class AuthService extends AuthGrpc.AuthImplBase {
        @Override
        public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> caller) {
            if (rejectsLogins) {
                caller.onError(EtcdError.AUTH_FAILED.toException());
                return;
            }
            String token = request.getName() + logins.incrementAndGet();
            tokens.add(token);
            answer(caller, AuthenticateResponse.newBuilder().setToken(token).build());
        }
    }

    private final class ClusterService extends ClusterGrpc.ClusterImplBase {
        @Override
        public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> caller) {
            answer(caller, MemberListResponse.getDefaultInstance());
        }
    }
}
