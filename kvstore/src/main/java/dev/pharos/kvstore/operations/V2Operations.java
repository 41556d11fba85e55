package dev.pharos.kvstore.operations;

import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.v2store.V2Event;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Request;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/** Proposes the writes of the v2 API and, on the leader, the expiry of its nodes. Thread-safe. */
public final class V2Operations {

    private static final long CHECK_MILLIS = 100;
    private static final System.Logger LOG = System.getLogger(V2Operations.class.getName());

    private final MemberContext member;
    private final WriteGate gate;
    private final long quotaBytes;
    private final LongPredicate lacksV2;
    private final ScheduledExecutorService timer;
    private volatile boolean isFull;
    private volatile boolean isExpiring;

    private V2Operations(
            MemberContext member,
            WriteGate gate,
            long quotaBytes,
            LongPredicate lacksV2,
            ScheduledExecutorService timer) {
        this.member = member;
        this.gate = gate;
        this.quotaBytes = quotaBytes;
        this.lacksV2 = lacksV2;
        this.timer = timer;
    }

    /**
     * Starts the periodic checks, which end with the timer.
     *
     * @param quotaBytes the limit for the nodes on disk; 0 or less for none
     * @param lacksV2 whether the member with an id is known not to apply v2 writes
     */
    public static V2Operations start(
            MemberContext member,
            WriteGate gate,
            long quotaBytes,
            LongPredicate lacksV2,
            ScheduledExecutorService timer) {
        V2Operations operations = new V2Operations(member, gate, quotaBytes, lacksV2, timer);
        repeat(timer, operations::check, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return operations;
    }

    public MemberContext member() {
        return member;
    }

    /** A snapshot may replace the store, so don't keep it. */
    public V2Store store() {
        return member.applied().v2();
    }

    /**
     * Proposes a PUT, POST or DELETE. Throws or fails with a {@link V2Exception} or a {@link RequestRejectedException}.
     */
    public CompletableFuture<V2Event> write(Principal principal, Request.Builder request) {
        memberWithoutV2().ifPresent(other -> {
            throw new V2Exception(
                    V2Exception.Code.RAFT_INTERNAL,
                    "v2 writes are rejected while member " + other.hexId()
                            + " is in the cluster: that member has no v2 API, and a v2 write crashes etcd"
                            + " 3.6 or later; replace the member with Pharos, or use the v3 API");
        });
        AlarmStore alarms = member.applied().alarms();
        if (alarms.isActive(Kind.CORRUPT)) {
            throw new RequestRejectedException(EtcdError.CORRUPT);
        }
        boolean needsSpace = needsSpace(request);
        if (needsSpace && alarms.isActive(Kind.NOSPACE)) {
            throw new RequestRejectedException(EtcdError.NO_SPACE);
        }
        if (needsSpace && isFull) {
            throw new RequestRejectedException(
                    EtcdError.NO_SPACE,
                    "the v2 keys exceed the quota; delete v2 keys and run"
                            + " etcdctl defrag, or increase --quota-backend-bytes");
        }
        return gate.proposeV2(principal, request, needsSpace).toCompletableFuture();
    }

    /** A refresh needs no space. Rejecting it would let the keys of running applications expire. */
    private static boolean needsSpace(Request.Builder request) {
        boolean creates = request.getMethod().equals("POST") || (request.hasPrevExist() && !request.getPrevExist());
        return !request.getMethod().equals("DELETE") && (creates || !request.getRefresh());
    }

    private Optional<ClusterMember> memberWithoutV2() {
        for (ClusterMember other : member.cluster().members().values()) {
            if (lacksV2.test(other.id())) {
                return Optional.of(other);
            }
        }
        return Optional.empty();
    }

    private void check() {
        try {
            isFull = quotaBytes > 0 && store().diskBytes() > quotaBytes;
            expireDueNodes();
        } catch (BackendClosedException closed) {
            // The member is stopping, or a snapshot has just replaced the store.
        } catch (RuntimeException failure) {
            LOG.log(System.Logger.Level.WARNING, "checking the size and the TTLs of the v2 keys failed", failure);
        }
    }

    /** Runs on the timer. One entry is in flight at a time, so other writes get their turn in between. */
    private void expireDueNodes() {
        long now = V2Store.now();
        if (isExpiring
                || !store().mayHaveExpiredNodes(now)
                || !member.isLeader()
                || memberWithoutV2().isPresent()) {
            return;
        }
        long cutoff = store().nextCutoff(now);
        isExpiring = true;
        whenDone(
                member.ownWrites()
                        .expireV2Keys(cutoff, member.limits().current().forEntries()),
                (applied, failure) -> {
                    isExpiring = false;
                    if (failure == null && cutoff < now) {
                        timer.execute(this::expireDueNodes);
                    }
                });
    }
}
