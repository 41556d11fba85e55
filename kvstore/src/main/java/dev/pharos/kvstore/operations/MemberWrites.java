package dev.pharos.kvstore.operations;

import com.google.gson.JsonObject;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.MembershipChangeFactory;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.lease.LeaseProposals;
import dev.pharos.kvstore.lease.LeaseStore.RemainingTtl;
import dev.pharos.kvstore.proposal.Proposer;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.ApplyLimits;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.CompactionResponse;
import dev.pharos.wire.proto.etcdserverpb.EmptyResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalAuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseCheckpoint;
import dev.pharos.wire.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.Request;
import dev.pharos.wire.proto.membershippb.Attributes;
import dev.pharos.wire.proto.membershippb.ClusterMemberAttrSetRequest;
import dev.pharos.wire.proto.membershippb.ClusterVersionSetRequest;
import dev.pharos.wire.proto.membershippb.DowngradeInfoSetRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * All writes that a member makes by itself. They bypass the {@link WriteGate}, and thus quotas and the audit log, so no
 * client may be able to choose their keys or their size. Thread-safe.
 */
public final class MemberWrites implements LeaseProposals {
    /** Older members learn of attributes and versions only from puts to etcd's v2 store. */
    private static final String MIN_VERSION_FOR_V3_REQUESTS = "3.5.0";

    private final Proposer proposer;
    private final OperationListener listener;

    MemberWrites(Proposer proposer, OperationListener listener) {
        this.proposer = proposer;
        this.listener = listener;
    }

    /** Revokes an expired lease. The entry is only added to the log in the given term. */
    @Override
    public CompletionStage<?> revoke(long id, long term) {
        return proposer.proposeInTerm(
                        term,
                        command().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id)))
                .thenApply(result -> result.response(LeaseRevokeResponse.class))
                .thenAccept(revoked -> listener.leaseExpired());
    }

    @Override
    public CompletionStage<?> checkpoint(List<RemainingTtl> checkpoints, long term) {
        LeaseCheckpointRequest.Builder request = LeaseCheckpointRequest.newBuilder();
        checkpoints.forEach(remaining -> request.addCheckpoints(
                LeaseCheckpoint.newBuilder().setID(remaining.id()).setRemainingTTL(remaining.seconds())));
        return proposer.proposeInTerm(term, command().setLeaseCheckpoint(request));
    }

    /** Expires the keys of the v2 API up to a time. */
    CompletableFuture<?> expireV2Keys(long cutoff, Optional<ApplyLimits> limits) {
        Request.Builder request = Request.newBuilder().setMethod("SYNC").setTime(cutoff);
        limits.ifPresent(request::setLimits);
        return proposeV2(request);
    }

    /** Compacts the history automatically. */
    public CompletableFuture<?> compact(long revision) {
        return proposer.propose(
                        command().setCompaction(CompactionRequest.newBuilder().setRevision(revision)))
                .thenApply(result -> result.response(CompactionResponse.class));
    }

    /** Raises or clears the alarm of a member. The action {@code GET} adds an entry that has no effect. */
    public CompletableFuture<?> alarm(AlarmAction action, AlarmType type, long member) {
        return proposer.propose(command()
                .setAlarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setAlarm(type)
                        .setMemberID(member)));
    }

    /** Announces the simple token of a user whose password has been verified, and returns the complete token. */
    public CompletableFuture<String> announceToken(String user, String letters) {
        return proposer.propose(command()
                        .setAuthenticate(InternalAuthenticateRequest.newBuilder()
                                .setName(user)
                                .setSimpleToken(letters)))
                .thenApply(result -> result.response(AuthenticateResponse.class).getToken());
    }

    /**
     * Announces that a valid token is revoked. etcd has no such entry, so it travels in the unused password field of a
     * login, whose own token no client learns.
     */
    public CompletableFuture<?> announceLogout(String user, String letters, String token) {
        return proposer.propose(command()
                .setAuthenticate(InternalAuthenticateRequest.newBuilder()
                        .setName(user)
                        .setSimpleToken(letters)
                        .setPassword(token)));
    }

    /**
     * Creates the first users, roles and quotas of a cluster, or enables authentication. The change has no user, so all
     * members reject it once authentication is enabled, however late it arrives.
     */
    public CompletableFuture<AppliedResult> initializeAuth(InternalRaftRequest.Builder change) {
        return proposer.propose(change);
    }

    /** Promotes a learner as the leader. The request has passed the gate of the member that received it. */
    CompletableFuture<?> promote(ClusterMember learner) {
        return proposer.changeMembership(id -> MembershipChangeFactory.promote(learner, id))
                .thenApply(result -> result.response(EmptyResponse.class));
    }

    /**
     * Publishes the name and the client URLs of a member.
     *
     * @param lowestVersion the lowest version of any member
     */
    public CompletableFuture<AppliedResult> publishAttributes(
            long member, String name, List<String> clientUrls, String lowestVersion) {
        if (EtcdVersions.isBelow(lowestVersion, MIN_VERSION_FOR_V3_REQUESTS)) {
            JsonObject json = new JsonObject();
            json.addProperty("name", name);
            json.add("clientURLs", MemberJson.array(clientUrls));
            return putV2("/0/members/" + Long.toHexString(member) + "/attributes", json.toString());
        }
        return proposer.propose(command()
                .setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder()
                        .setMemberID(member)
                        .setMemberAttributes(
                                Attributes.newBuilder().setName(name).addAllClientUrls(clientUrls))));
    }

    /**
     * Sets the cluster version, {@code X.Y.Z}.
     *
     * @param lowestVersion the lowest version of any member
     */
    public CompletableFuture<AppliedResult> setClusterVersion(String version, String lowestVersion) {
        return EtcdVersions.isBelow(lowestVersion, MIN_VERSION_FOR_V3_REQUESTS)
                ? putV2("/0/version", version)
                : proposer.propose(command()
                        .setClusterVersionSet(
                                ClusterVersionSetRequest.newBuilder().setVer(version)));
    }

    /** Ends a downgrade that all members have completed. */
    public CompletableFuture<?> finishDowngrade() {
        return proposer.propose(command().setDowngradeInfoSet(DowngradeInfoSetRequest.getDefaultInstance()));
    }

    private CompletableFuture<AppliedResult> putV2(String path, String value) {
        return proposeV2(Request.newBuilder().setMethod("PUT").setPath(path).setVal(value));
    }

    private CompletableFuture<AppliedResult> proposeV2(Request.Builder request) {
        return proposer.proposeRaw(id -> request.setID(id).build().toByteArray());
    }

    private static InternalRaftRequest.Builder command() {
        return InternalRaftRequest.newBuilder();
    }
}
