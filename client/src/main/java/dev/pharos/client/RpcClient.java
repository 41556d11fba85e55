package dev.pharos.client;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.watch.WatchQueue;
import dev.pharos.client.lease.LeaseRenewalService;
import dev.pharos.client.lease.LeaseRpc;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.client.rpc.ClusterRpc;
import dev.pharos.client.rpc.ElectionRpc;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.client.rpc.LockRpc;
import dev.pharos.client.rpc.MaintenanceRpc;
import dev.pharos.wire.Internal;

/**
 * The low-level client for etcd's gRPC API, whose methods take and return protobuf messages. It is intended for
 * administration, and for tools that display or forward the servers' responses.
 *
 * <p><b>Experimental:</b> the message classes are generated, and change with the versions of etcd and protobuf.
 *
 * <p>This class is thread-safe. Futures complete on the network thread, so dependent stages must not block.
 */
public final class RpcClient {
    private final ClusterChannel channel;
    private final KvRpc kv;
    private final LeaseRpc leases;
    private final ClusterRpc cluster;
    private final MaintenanceRpc maintenance;
    private final AuthRpc auth;

    RpcClient(ClusterChannel channel, LeaseRenewalService renewalService) {
        this.channel = channel;
        this.kv = new KvRpc(channel);
        this.leases = new LeaseRpc(channel, renewalService);
        this.cluster = new ClusterRpc(channel);
        this.maintenance = new MaintenanceRpc(channel);
        this.auth = new AuthRpc(channel);
    }

    /**
     * Returns the channel below all services, for calls that have no method here. Don't close it.
     *
     * @hidden
     */
    @Internal
    public ClusterChannel channel() {
        return channel;
    }

    public KvRpc kv() {
        return kv;
    }

    public LeaseRpc leases() {
        return leases;
    }

    /**
     * Opens a separate watch stream for the caller.
     *
     * @hidden
     */
    @Internal
    public WatchQueue watchQueue() {
        return new WatchQueue(channel);
    }

    /** Returns etcd's Lock service, for etcdctl. Applications use the recipes. */
    public LockRpc locks() {
        return new LockRpc(channel);
    }

    /** Returns etcd's Election service, for etcdctl. Applications use the recipes. */
    public ElectionRpc elections() {
        return new ElectionRpc(channel);
    }

    public ClusterRpc cluster() {
        return cluster;
    }

    public MaintenanceRpc maintenance() {
        return maintenance;
    }

    public AuthRpc auth() {
        return auth;
    }
}
