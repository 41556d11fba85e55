package dev.pharos.server.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.blackbox.WatchRecorder;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.proxy.ServerProxy;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** A new server with a single member, and a connection to it. */
final class SingleMember implements AutoCloseable {
    static final ByteString ALL = ByteString.copyFrom(new byte[] {0});

    private final LocalCluster cluster;
    private final ServerProxy proxy;
    final Connection connection;

    private SingleMember(LocalCluster cluster) {
        this.cluster = cluster;
        this.proxy = ServerProxy.inFrontOf(cluster.endpoint());
        this.connection = Connection.to(proxy.endpoint());
    }

    /** Starts a server with a short election timeout, so that each test can have its own. */
    static SingleMember quick(Path folder) throws InterruptedException {
        return start(folder, "--heartbeat-interval=10", "--election-timeout=100");
    }

    static SingleMember start(Path folder, String... flags) throws InterruptedException {
        return new SingleMember(LocalCluster.start(folder, flags));
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** Puts a key and returns the revision. */
    long put(String key, String value) {
        return put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)));
    }

    long put(PutRequest.Builder request) {
        return connection.kv().put(request.build()).getHeader().getRevision();
    }

    DeleteRangeResponse delete(String key, String end) {
        return connection
                .kv()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end))
                        .setPrevKv(true)
                        .build());
    }

    RangeResponse range(RangeRequest.Builder request) {
        return connection.kv().range(request.build());
    }

    RangeResponse get(String key) {
        return range(keys(key, ""));
    }

    static RangeRequest.Builder keys(String key, String end) {
        return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    static RangeRequest.Builder everything() {
        return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
    }

    static List<String> keysOf(RangeResponse response) {
        return response.getKvsList().stream()
                .map(KeyValue::getKey)
                .map(ByteString::toStringUtf8)
                .toList();
    }

    void compact(long revision) {
        connection
                .kv()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
    }

    void grant(long id, long ttl) {
        connection
                .lease()
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    long revision() {
        return get("nothing").getHeader().getRevision();
    }

    WatchRecorder watch() {
        return WatchRecorder.open(connection);
    }

    static void assertRejected(EtcdError error, ThrowingCallable call) {
        Status status = failure(call);
        assertThat(status.getDescription()).isEqualTo(error.message());
        assertThat(status.getCode()).isEqualTo(error.toStatus().getCode());
    }

    static Status failure(ThrowingCallable call) {
        return catchThrowableOfType(StatusRuntimeException.class, call).getStatus();
    }

    /** Stops the server but keeps the connection, so that a test can see how its streams end. */
    void stopServer() {
        proxy.close();
        cluster.close();
    }

    @Override
    public void close() {
        connection.close();
        proxy.close();
        cluster.close();
    }
}
