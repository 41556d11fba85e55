package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Sends requests to the leader that only the leader can serve. A future fails with a {@link RequestRejectedException}
 * if the leader rejects the request, and with another exception if the leader can't be reached or has changed.
 */
public interface LeaderClient {

    CompletionStage<LeaseKeepAliveResponse> renew(ClusterMember leader, long lease);

    /** Returns what {@link LeaseOperations#renewAllAsLeader} returns on the leader. */
    CompletionStage<List<Long>> renewAll(ClusterMember leader, List<Long> leases);

    CompletionStage<LeaseTimeToLiveResponse> timeToLive(ClusterMember leader, LeaseTimeToLiveRequest request);

    /**
     * Promotes a learner.
     *
     * @param token the client's auth token, which a leader of etcd checks again; may be empty
     */
    CompletionStage<List<ClusterMember>> promote(ClusterMember leader, long learner, String token);
}
