package dev.pharos.server.cluster.leader;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.proposal.Proposer;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.Request;
import dev.pharos.wire.proto.membershippb.Attributes;
import dev.pharos.wire.proto.membershippb.ClusterMemberAttrSetRequest;
import dev.pharos.wire.proto.membershippb.ClusterVersionSetRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Proposes a member's attributes and the cluster version in a form that all members understand. Members older than 3.5
 * only understand puts to etcd's v2 store.
 */
final class ClusterInfoProposer {
    private static final String MIN_VERSION_FOR_V3_REQUESTS = "3.5.0";

    private final Proposer proposer;
    private final boolean usesV2Store;

    /** @param lowestVersion the lowest version that a member speaks, as far as is known */
    ClusterInfoProposer(Proposer proposer, String lowestVersion) {
        this.proposer = proposer;
        this.usesV2Store = EtcdVersions.isBelow(lowestVersion, MIN_VERSION_FOR_V3_REQUESTS);
    }

    CompletableFuture<AppliedResult> publishAttributes(long member, String name, List<String> clientUrls) {
        if (usesV2Store) {
            JsonObject json = new JsonObject();
            json.addProperty("name", name);
            JsonArray urls = new JsonArray();
            clientUrls.forEach(urls::add);
            json.add("clientURLs", urls);
            return put("/0/members/" + Long.toHexString(member) + "/attributes", json.toString());
        }
        return proposer.propose(InternalRaftRequest.newBuilder()
                .setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder()
                        .setMemberID(member)
                        .setMemberAttributes(
                                Attributes.newBuilder().setName(name).addAllClientUrls(clientUrls))));
    }

    /** Sets the cluster version, {@code X.Y.Z}. */
    CompletableFuture<AppliedResult> setVersion(String version) {
        return usesV2Store
                ? put("/0/version", version)
                : proposer.propose(InternalRaftRequest.newBuilder()
                        .setClusterVersionSet(
                                ClusterVersionSetRequest.newBuilder().setVer(version)));
    }

    private CompletableFuture<AppliedResult> put(String path, String value) {
        return proposer.proposeRaw(id -> Request.newBuilder()
                .setID(id)
                .setMethod("PUT")
                .setPath(path)
                .setVal(value)
                .build()
                .toByteArray());
    }
}
