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

    private final DiscoveryKvClient client;
    private final String sizeKey;
    private final String membersPrefix;

    TokenDiscovery(ClusterDiscoveryOptions options) {
        this.client = new DiscoveryKvClient(options);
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
     * @throws ClusterDiscoveryException if the cluster is full, the discovery service doesn't know the token, or it
     *     doesn't answer
     */
    String join(long id, String text) throws InterruptedException {
        int size = readSize();
        String ownKey = membersPrefix + Long.toHexString(id);
        requireCapacity(ownKey, client.listPrefix(membersPrefix), size);
        client.put(ownKey, text);
        while (true) {
            List<KeyValue> registered = client.listPrefix(membersPrefix);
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
        List<KeyValue> found = client.get(sizeKey);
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

    @Override
    public void close() {
        client.close();
    }

    /**
     * Client for the discovery service, an etcd cluster that holds the founders' names. Tries its endpoints in turn
     * until one answers.
     */
    private static final class DiscoveryKvClient implements AutoCloseable {

        private static final int MAX_ATTEMPTS = 20;
        private static final Duration MIN_BACKOFF = Duration.ofMillis(250);
        private static final Duration MAX_BACKOFF = Duration.ofSeconds(8);

        private final List<EndpointConnection> connections;

        DiscoveryKvClient(ClusterDiscoveryOptions options) {
            this.connections = options.endpoints().stream()
                    .map(each -> new EndpointConnection(each, options))
                    .toList();
        }

        /** The key-value pairs with a prefix, the oldest first. */
        List<KeyValue> listPrefix(String prefix) throws InterruptedException {
            ByteString start = ByteString.copyFromUtf8(prefix);
            ByteString end = ByteString.copyFromUtf8(
                    prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1));
            RangeRequest request = RangeRequest.newBuilder()
                    .setKey(start)
                    .setRangeEnd(end)
                    .setSortTarget(SortTarget.CREATE)
                    .setSortOrder(SortOrder.ASCEND)
                    .build();
            return call(kv -> kv.range(request)).getKvsList();
        }

        List<KeyValue> get(String key) throws InterruptedException {
            RangeRequest request = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .build();
            return call(kv -> kv.range(request)).getKvsList();
        }

        void put(String key, String value) throws InterruptedException {
            PutRequest request = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(value))
                    .build();
            call(kv -> kv.put(request));
        }

        /** Retries the request. All requests here are idempotent. */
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
}
