package dev.pharos.server.cluster.bootstrap;

import dev.pharos.server.config.ClusterDiscoveryOptions;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
}
