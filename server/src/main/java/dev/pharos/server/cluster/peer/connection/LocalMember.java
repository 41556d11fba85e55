package dev.pharos.server.cluster.peer.connection;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;

/**
 * The identity of this member, which it sends to its peers in HTTP headers.
 *
 * @param minimumClusterVersion the lowest cluster version that this member supports
 * @param limits the announcement of this member's limits
 */
public record LocalMember(
        long id,
        long clusterId,
        List<String> peerUrls,
        String serverVersion,
        String minimumClusterVersion,
        String limits) {
    public static final String FROM = "X-Server-From";
    public static final String VERSION = "X-Server-Version";
    public static final String MINIMUM_VERSION = "X-Min-Cluster-Version";
    public static final String CLUSTER = "X-Etcd-Cluster-ID";
    public static final String URLS = "X-PeerURLs";
    public static final String TO = "X-Raft-To";

    /** Present if the sender applies v2 writes although etcd of the same version does not. */
    public static final String APPLIES_V2 = "X-Pharos-V2";

    /** The limits of the sender. etcd does not send this header. */
    public static final String LIMITS = "X-Pharos-Limits";

    public LocalMember {
        peerUrls = List.copyOf(peerUrls);
    }

    /** Adds the headers that every request to another member needs. */
    void addHeaders(HttpHeaders headers) {
        headers.set(FROM, Long.toHexString(id))
                .set(VERSION, serverVersion)
                .set(MINIMUM_VERSION, minimumClusterVersion)
                .set(CLUSTER, Long.toHexString(clusterId))
                .set(APPLIES_V2, "true")
                .set(LIMITS, limits)
                .set(URLS, String.join(",", peerUrls));
    }
}
