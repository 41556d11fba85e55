package dev.pharos.client.lease;

import dev.pharos.client.internal.Namespace;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The state of a lease at some moment, as the servers know it (etcd: {@code LeaseTimeToLive}).
 *
 * @param ttl the granted TTL
 * @param remaining the time until the lease expires if it isn't renewed, in whole seconds
 * @param keys the keys that are bound to the lease
 */
public record LeaseInfo(long id, Duration ttl, Duration remaining, List<Bytes> keys) {
    public LeaseInfo {
        keys = List.copyOf(keys);
    }

    /** Converts the protobuf response; empty if the lease doesn't exist. Leaves out keys outside of the namespace. */
    static Optional<LeaseInfo> of(LeaseTimeToLiveResponse response, Namespace namespace) {
        // The remaining TTL is ambiguous: it is also negative for an expired lease that is about to be revoked.
        if (response.getGrantedTTL() == 0) {
            return Optional.empty();
        }
        Bytes prefix = namespace.prefix();
        List<Bytes> keys = response.getKeysList().stream()
                .map(Bytes::fromByteString)
                .filter(key -> key.startsWith(prefix))
                .map(key -> key.slice(prefix.length()))
                .toList();
        Duration remaining = Duration.ofSeconds(Math.max(0, response.getTTL()));
        return Optional.of(
                new LeaseInfo(response.getID(), Duration.ofSeconds(response.getGrantedTTL()), remaining, keys));
    }
}
