package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchProgressRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A gRPC connection that shows every response as it is, and never retries or resumes. */
final class RawClient implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 60;

    private final ManagedChannel connection;
    private final Channel channel;

    private RawClient(ManagedChannel connection, Channel channel) {
        this.connection = connection;
        this.channel = channel;
    }

    static RawClient connect(String endpoint) {
        ManagedChannel connection = NettyChannelBuilder.forTarget(endpoint)
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        return new RawClient(connection, connection);
    }

    /** Returns a client on the same connection that adds a header to its calls. */
    RawClient with(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return new RawClient(
                connection, ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    /** Logs in with the password {@code secret}. */
    RawClient as(String user) {
        AuthenticateRequest login = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword("secret")
                .build();
        return with("token", auth().authenticate(login).getToken());
    }

    Channel channel() {
        return channel;
    }

    KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static ByteString endOf(String prefix) {
        return KeyRange.prefixEnd(Bytes.fromUtf8(prefix)).toByteString();
    }

    long put(String key, String value) {
        return kv().put(PutRequest.newBuilder()
                        .setKey(bytes(key))
                        .setValue(bytes(value))
                        .build())
                .getHeader()
                .getRevision();
    }

    /** Writes keys in one revision. */
    long putAll(List<String> keys, String value) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        keys.forEach(key -> txn.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value)));
        return kv().txn(txn.build()).getHeader().getRevision();
    }

    String get(String key) {
        return valueOf(RangeRequest.newBuilder().setKey(bytes(key)));
    }

    String getSerializable(String key) {
        return valueOf(RangeRequest.newBuilder().setKey(bytes(key)).setSerializable(true));
    }

    private String valueOf(RangeRequest.Builder request) {
        RangeResponse response = kv().range(request.build());
        return response.getKvsCount() == 0 ? "" : response.getKvs(0).getValue().toStringUtf8();
    }

    void compact(long revision) {
        kv().compact(CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build());
    }

    long grant() {
        return LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
    }

    /** Adds a user and a role of that name, which may read and write a prefix. */
    void addUser(String name, String prefix) {
        auth().userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword("secret")
                .build());
        auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
        auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(name)
                .setRole(name)
                .build());
        Permission.Builder permission = Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(bytes(prefix))
                .setRangeEnd(endOf(prefix));
        auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(name)
                .setPerm(permission)
                .build());
    }

    void revoke(String user) {
        auth().userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                .setName(user)
                .setRole(user)
                .build());
    }

    void enableAuth() {
        addUser("root", "root");
        auth().authEnable(AuthEnableRequest.getDefaultInstance());
    }

    static WatchCreateRequest.Builder prefix(String prefix) {
        return WatchCreateRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(endOf(prefix));
    }

    WatchStream watchStream() {
        return new WatchStream(channel);
    }

    /** Opens a stream with one watch. */
    WatchStream watch(WatchCreateRequest.Builder request) {
        WatchStream stream = watchStream();
        assertThat(stream.create(request).getCancelReason()).isEmpty();
        return stream;
    }

    RawStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> keepAliveStream() {
        return new RawStream<>(channel, LeaseGrpc.getLeaseKeepAliveMethod());
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }

    /** A stream that reads a response only when the test asks for it. */
    static class RawStream<Q, A> {
        private final BlockingClientCall<Q, A> call;

        RawStream(Channel channel, MethodDescriptor<Q, A> method) {
            call = ClientCalls.blockingBidiStreamingCall(channel, method, CallOptions.DEFAULT);
        }

        final void send(Q request) {
            await(() -> call.write(request, TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }

        /** @throws StatusRuntimeException if the stream has failed */
        final A next() {
            return Objects.requireNonNull(
                    await(() -> call.read(TIMEOUT_SECONDS, TimeUnit.SECONDS)), "the stream has ended");
        }

        final void cancel() {
            call.cancel("the test is done with it", null);
        }

        private static <T> T await(Callable<T> step) {
            try {
                return step.call();
            } catch (StatusException failure) {
                throw failure.getStatus().asRuntimeException(failure.getTrailers());
            } catch (Exception failure) {
                throw new AssertionError(failure);
            }
        }
    }

    static final class WatchStream extends RawStream<WatchRequest, WatchResponse> {
        WatchStream(Channel channel) {
            super(channel, WatchGrpc.getWatchMethod());
        }

        WatchResponse create(WatchCreateRequest.Builder request) {
            send(WatchRequest.newBuilder().setCreateRequest(request).build());
            WatchResponse created = next();
            assertThat(created.getCreated()).isTrue();
            return created;
        }

        void requestProgress() {
            send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }

        /** Returns the next events as {@code key=value}. */
        List<String> events(int count) {
            List<String> events = new ArrayList<>();
            while (events.size() < count) {
                WatchResponse response = next();
                assertThat(response.getCanceled()).as("canceled: %s", response).isFalse();
                response.getEventsList()
                        .forEach(event -> events.add(event.getKv().getKey().toStringUtf8() + "="
                                + event.getKv().getValue().toStringUtf8()));
            }
            return events;
        }
    }
}
