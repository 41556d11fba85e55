package dev.pharos.server.cluster.bootstrap;

/** The founders of a cluster couldn't find each other. The message has etcd's wording. */
public final class ClusterDiscoveryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClusterDiscoveryException(String reason) {
        super("discovery: " + reason);
    }

    ClusterDiscoveryException(String reason, Throwable cause) {
        super("discovery: " + reason, cause);
    }

    private ClusterDiscoveryException(String step, String reason) {
        super(step + ": " + reason);
    }

    /** The SRV records of the domain are missing or wrong. */
    static ClusterDiscoveryException forSrvRecords(String reason) {
        return new ClusterDiscoveryException("error setting up initial cluster", reason);
    }
}
