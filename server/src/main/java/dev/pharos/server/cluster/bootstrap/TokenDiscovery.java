package dev.pharos.server.cluster.bootstrap;

import com.google.protobuf.ByteString;
import dev.pharos.server.config.ClusterDiscoveryOptions;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc.KVBlockingStub;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Cluster discovery by token: registers a founder with the discovery service and waits until all founders are
 * registered. Registering again is harmless, because a founder keeps its first position.
 */
final class TokenDiscovery implements AutoCloseable {
    private static final String ROOT = "/_etcd/registry/";
    private static final long POLL_INTERVAL_MILLIS = 500;
    private static final int MAX_ATTEMPTS = 20;
    private static final Duration MIN_BACKOFF = Duration.ofMillis(250);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(8);

    private final List<EndpointConnection> connections;
    private final String sizeKey;
    private final String membersPrefix;

    TokenDiscovery(ClusterDiscoveryOptions options) {
        this.connections = options.endpoints().stream()
                .map(each -> new EndpointConnection(each, options))
                .toList();
        String prefix = ROOT + options.token() + "/";
        this.sizeKey = prefix + "_config/size";
        this.membersPrefix = prefix + "members/";
    }

    /**
     * Registers this founder and waits for the others, without a time limit because they may start much later.
     *
     * @param id the member ID of this founder
     * @param text its name and peer URLs, as {@code name=url,name=url}
     * @return the names and peer URLs of all founders, in the same form
     * @throws ClusterDiscoveryException if the cluster is full, the discovery service doesn't have the token, or
     *     the service is unavailable
     */
    String join(long id, String text) throws InterruptedException {
        int size = readSize();
        String ownKey = membersPrefix + Long.toHexString(id);
        requireCapacity(ownKey, listFounders(), size);
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(ownKey))
                .setValue(ByteString.copyFromUtf8(text))
                .build();
        call(kv -> kv.put(put));
        while (true) {
            List<KeyValue> registered = listFounders();
            requireCapacity(ownKey, registered, size);
            if (registered.size() >= size) {
                return registered.stream()
                        .limit(size)
                        .map(founder -> founder.getValue().toStringUtf8())
                        .collect(Collectors.joining(","));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        }
    }

    private int readSize() throws InterruptedException {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(sizeKey))
                .build();
        List<KeyValue> found = call(kv -> kv.range(request)).getKvsList();
        if (found.isEmpty()) {
            throw new ClusterDiscoveryException("size key not found");
        }
        try {
            int size = Integer.parseInt(found.get(0).getValue().toStringUtf8());
            if (size > 0) {
                return size;
            }
        } catch (NumberFormatException malformed) {
            throw new ClusterDiscoveryException("size key is bad", malformed);
        }
        throw new ClusterDiscoveryException("size key is bad");
    }

    /** Requires that the founder is among the first {@code size}, or that there is room for one more. */
    private static void requireCapacity(String ownKey, List<KeyValue> registered, int size) {
        List<String> first = registered.stream()
                .limit(size)
                .map(founder -> founder.getKey().toStringUtf8())
                .toList();
        if (first.size() == size && !first.contains(ownKey)) {
            throw new ClusterDiscoveryException("cluster is full");
        }
    }

    /** Returns the registrations, the oldest first. */
    private List<KeyValue> listFounders() throws InterruptedException {
        KeyRange range = KeyRange.prefix(Bytes.fromUtf8(membersPrefix));
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(range.key().toByteString())
                .setRangeEnd(range.rangeEnd().toByteString())
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.ASCEND)
                .build();
        return call(kv -> kv.range(request)).getKvsList();
    }

    /** Tries the endpoints of the discovery service in turn until one responds. All requests here are idempotent. */
    private <T> T call(Function<KVBlockingStub, T> request) throws InterruptedException {
        ExponentialBackoff backoff = new ExponentialBackoff(MIN_BACKOFF, MAX_BACKOFF);
        StatusRuntimeException lastFailure = null;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            for (EndpointConnection connection : connections) {
                try {
                    return connection.call(KVGrpc::newBlockingStub, request);
                } catch (StatusRuntimeException failure) {
                    // Try the next endpoint, or this one again after the backoff.
                    lastFailure = failure;
                }
            }
            TimeUnit.MILLISECONDS.sleep(backoff.nextDelay().toMillis());
        }
        String cause = lastFailure == null ? "no endpoints" : String.valueOf(lastFailure.getMessage());
        throw new ClusterDiscoveryException("too many retries (" + cause + ")");
    }

    @Override
    public void close() {
        connections.forEach(EndpointConnection::close);
    }
}
