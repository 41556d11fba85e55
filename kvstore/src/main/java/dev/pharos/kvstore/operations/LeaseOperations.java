package dev.pharos.kvstore.operations;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.lease.LeaseRenewals;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.ResponseMemoryBudget.MemoryReservation;
import dev.pharos.raft.model.RoleName;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseStatus;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Grants, revokes, renews and lists leases. Thread-safe. */
public final class LeaseOperations {
    /** The TTL in responses about leases that don't exist. */
    public static final long NO_SUCH_LEASE = -1;

    /** Returned instead of a TTL for a lease that must be renewed in a separate request. */
    public static final long RENEW_SEPARATELY = -1;

    /** The objects for a lease in a list, while they are sorted and until they have been sent. */
    private static final long BYTES_PER_LISTED_LEASE = 96;

    /** Renewals take turns like one more tenant, so they never wait behind the backlog of other reads. */
    private static final Tenant RENEWALS = new Tenant(Tenant.Kind.ADDRESS, "renewals");

    private final KvOperations kv;
    private final MemberContext member;
    private final LeaseStore leases;
    private final LeaseRenewals renewals;
    private final WriteGate gate;
    private final LeaderForwarder leader;

    private final RenewalBatcher batcher = new RenewalBatcher(this::renewAll);

    public LeaseOperations(KvOperations kv, LeaseRenewals renewals, WriteGate gate, LeaderForwarder leader) {
        this.leader = leader;
        this.kv = kv;
        this.member = kv.member();
        this.leases = member.applied().leases();
        this.renewals = renewals;
        this.gate = gate;
    }

    /** Grants a lease and chooses its id if the request has none. */
    public CompletionStage<LeaseGrantResponse> grant(Principal principal, LeaseGrantRequest request) {
        LeaseGrantRequest withId = request.toBuilder()
                .setID(LeaseOwnership.chooseId(member, principal, request.getID()))
                .build();
        InternalRaftRequest.Builder command = InternalRaftRequest.newBuilder().setLeaseGrant(withId);
        return gate.propose(principal, command, LeaseGrantResponse.class).thenApply(granted -> {
            // The log entry contains the user, but the client's address is available only on this member.
            leases.assign(granted.getID(), principal.tenant());
            return granted;
        });
    }

    public CompletionStage<LeaseRevokeResponse> revoke(Principal principal, LeaseRevokeRequest request) {
        return gate.propose(
                principal, InternalRaftRequest.newBuilder().setLeaseRevoke(request), LeaseRevokeResponse.class);
    }

    /**
     * Renews a lease on the leader, which must confirm its leadership first. As in etcd, the header contains the
     * revision before the renewal.
     */
    public CompletionStage<LeaseKeepAliveResponse> renew(long id, Tenant tenant) {
        return respond(member.header(), id, renewUnbatched(id, tenant));
    }

    /** Like {@link #renew}, but may wait some milliseconds to be batched with other renewals, which is much cheaper. */
    public CompletionStage<LeaseKeepAliveResponse> renewBatched(long id, Tenant tenant) {
        if (member.reads().isImmediate()) {
            return renew(id, tenant);
        }
        ResponseHeader header = member.header();
        leases.extendForRenewal(id);
        return respond(
                header,
                id,
                batcher.renew(id)
                        .thenCompose(ttl -> ttl == RENEW_SEPARATELY
                                ? renewUnbatched(id, tenant)
                                : CompletableFuture.completedFuture(ttl)));
    }

    private static CompletionStage<LeaseKeepAliveResponse> respond(
            ResponseHeader header, long id, CompletionStage<Long> renewal) {
        return renewal.thenApply(ttl -> LeaseKeepAliveResponse.newBuilder()
                .setHeader(header)
                .setID(id)
                .setTTL(ttl)
                .build());
    }

    private CompletionStage<Long> renewUnbatched(long id, Tenant tenant) {
        return leader.callInTurn(
                tenant,
                () -> renewAsLeader(id),
                remote -> leader.client().renew(remote, id).thenApply(LeaseKeepAliveResponse::getTTL));
    }

    private CompletionStage<List<Long>> renewAll(List<Long> ids) {
        return leader.call(
                () -> renewAllAsLeader(ids), remote -> leader.client().renewAll(remote, ids));
    }

    /** Like {@link #renewAsLeader}, but with {@link #RENEW_SEPARATELY} for a lease that would make the others wait. */
    public CompletionStage<List<Long>> renewAllAsLeader(List<Long> ids) {
        ids.forEach(leases::extendForRenewal);
        return member.reads().confirm(RENEWALS).thenApply(confirmed -> {
            if (leases.leadingTerm().isEmpty()) {
                throw new RequestRejectedException(EtcdError.NOT_PRIMARY_LESSOR);
            }
            return ids.stream()
                    .map(id -> renewals.renew(id).toCompletableFuture().exceptionally(failure -> RENEW_SEPARATELY))
                    .map(ttl -> countRenewal(ttl.getNow(RENEW_SEPARATELY)))
                    .toList();
        });
    }

    /**
     * Renews a lease if this member is the leader; fails otherwise. Returns the TTL in seconds, or 0 if there is no
     * such lease.
     */
    public CompletionStage<Long> renewAsLeader(long id) {
        leases.extendForRenewal(id);
        return member.reads()
                .confirm(RENEWALS)
                .thenCompose(leads -> renewals.renew(id))
                .thenApply(this::countRenewal);
    }

    private long countRenewal(long ttl) {
        if (ttl > 0) {
            member.listener().leaseRenewed();
        }
        return ttl;
    }

    /** Returns the remaining TTL, for a caller in this process. */
    public CompletionStage<LeaseTimeToLiveResponse> timeToLive(long id) {
        return timeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(id).build(), kv.reservationUntilBuilt(Tenant.SERVER));
    }

    /**
     * Returns the remaining TTL. Considers all leases that were granted or revoked before the call. The leader is only
     * asked for the TTL, because this member has the keys too.
     *
     * @param reservation the memory for the keys, if they are requested
     */
    public CompletionStage<LeaseTimeToLiveResponse> timeToLive(
            LeaseTimeToLiveRequest request, MemoryReservation reservation) {
        Failpoint.BEFORE_LOOKUP_WHEN_LEASE_TIME_TO_LIVE.hit();
        Tenant tenant = reservation.tenant();
        CompletionStage<LeaseTimeToLiveResponse> ttl = leader.callInTurn(
                tenant,
                () -> ttlAsLeader(request.getID(), tenant),
                remote -> leader.client()
                        .timeToLive(remote, request.toBuilder().setKeys(false).build())
                        .thenApply(forwarded ->
                                forwarded.toBuilder().setHeader(member.header()).build()));
        return request.getKeys() ? ttl.thenCompose(found -> addKeys(found, reservation)) : ttl;
    }

    /** Serves another member. etcd's members also request the keys from their leader. */
    public CompletionStage<LeaseTimeToLiveResponse> timeToLiveAsLeader(LeaseTimeToLiveRequest request) {
        CompletionStage<LeaseTimeToLiveResponse> ttl = ttlAsLeader(request.getID(), Tenant.SERVER);
        return request.getKeys()
                ? ttl.thenCompose(found -> addKeys(found, kv.reservationUntilBuilt(Tenant.SERVER)))
                : ttl;
    }

    /** Returns the remaining TTL if this member is the leader, which alone knows the deadlines; fails otherwise. */
    private CompletionStage<LeaseTimeToLiveResponse> ttlAsLeader(long id, Tenant tenant) {
        return member.reads().confirm(tenant).thenApply(confirmed -> {
            if (member.status().role() != RoleName.LEADER) {
                throw new RequestRejectedException(EtcdError.NOT_LEADER);
            }
            return leases.timeToLive(id)
                    .map(ttl -> noSuchLease(id).toBuilder()
                            .setTTL(ttl.remainingSeconds())
                            .setGrantedTTL(ttl.grantedSeconds())
                            .build())
                    .orElseGet(() -> noSuchLease(id));
        });
    }

    private LeaseTimeToLiveResponse noSuchLease(long id) {
        return LeaseTimeToLiveResponse.newBuilder()
                .setHeader(member.header())
                .setID(id)
                .setTTL(NO_SUCH_LEASE)
                .build();
    }

    private CompletionStage<LeaseTimeToLiveResponse> addKeys(
            LeaseTimeToLiveResponse ttl, MemoryReservation reservation) {
        if (ttl.getGrantedTTL() == 0) {
            return CompletableFuture.completedFuture(ttl);
        }
        long id = ttl.getID();
        Supplier<LeaseTimeToLiveResponse> withKeys = () -> {
            LeaseTimeToLiveResponse.Builder response = ttl.toBuilder().setHeader(member.header());
            leases.keysOf(id).forEach(key -> response.addKeys(key.toByteString()));
            // A lease that was revoked after the leader's response must not seem to be alive without its keys.
            return leases.exists(id) ? response.build() : noSuchLease(id);
        };
        return member.reads()
                .confirm(reservation.tenant())
                .thenCompose(current -> kv.build(reservation, () -> leases.attachedBytes(id), withKeys));
    }

    public CompletionStage<LeaseLeasesResponse> list(MemoryReservation reservation) {
        return kv.build(reservation, () -> BYTES_PER_LISTED_LEASE * leases.size(), () -> {
            LeaseLeasesResponse.Builder response =
                    LeaseLeasesResponse.newBuilder().setHeader(member.header());
            for (long id : leases.ids()) {
                response.addLeases(LeaseStatus.newBuilder().setID(id));
            }
            return response.build();
        });
    }

    /**
     * Collects the renewals of many clients, so that they share a request to the leader and its confirmation by a
     * quorum. A renewal waits only if a batch has just been sent. Thread-safe.
     */
    static final class RenewalBatcher {

        private static final long INTERVAL_MILLIS = 100;

        /** Keeps a batch below the size that members accept from each other. */
        private static final int MAX_BATCH = 4096;

        private static final Executor LATER =
                CompletableFuture.delayedExecutor(INTERVAL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

        private final Function<List<Long>, CompletionStage<List<Long>>> renewAll;

        /** Each stream adds at most one renewal, and stays charged until that has ended. */
        @GuardedBy("this")
        private List<Renewal> waiting = new ArrayList<>();

        @GuardedBy("this")
        private boolean isPausing;

        private record Renewal(long id, CompletableFuture<Long> ttl) {}

        /** @param renewAll returns a result for each lease, in the same order */
        RenewalBatcher(Function<List<Long>, CompletionStage<List<Long>>> renewAll) {
            this.renewAll = renewAll;
        }

        CompletionStage<Long> renew(long id) {
            Renewal renewal = new Renewal(id, new CompletableFuture<>());
            synchronized (this) {
                waiting.add(renewal);
                if (isPausing) {
                    return renewal.ttl();
                }
                isPausing = true;
            }
            sendWaiting();
            return renewal.ttl();
        }

        private void sendWaiting() {
            List<Renewal> due;
            synchronized (this) {
                due = waiting;
                waiting = new ArrayList<>();
                isPausing = !due.isEmpty();
            }
            if (!due.isEmpty()) {
                LATER.execute(this::sendWaiting);
                for (int start = 0; start < due.size(); start += MAX_BATCH) {
                    send(due.subList(start, Math.min(due.size(), start + MAX_BATCH)));
                }
            }
        }

        private void send(List<Renewal> batch) {
            renewAll.apply(batch.stream().map(Renewal::id).toList()).whenComplete((ttls, failure) -> {
                for (int i = 0; i < batch.size(); i++) {
                    if (failure == null) {
                        batch.get(i).ttl().complete(ttls.get(i));
                    } else {
                        batch.get(i).ttl().completeExceptionally(failure);
                    }
                }
            });
        }
    }
}
