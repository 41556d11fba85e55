package dev.pharos.kvstore.operations;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.ApplyCost;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.quota.RequestedChanges;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.kvstore.v2store.V2Event;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.EmptyResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.Request;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The only way from a client to the Raft log. Thread-safe.
 *
 * <p>Each API authorizes its requests when they arrive. But the rules that limit and record writes are enforced here,
 * so that they also hold for the writes that the lock, election, queue and follower services make on a client's behalf,
 * and for any API that is added later. In this order, the gate
 *
 * <ol>
 *   <li>reports the write to its listener, which keeps the audit log and the usage of the tenants;
 *   <li>requires that the user still exists;
 *   <li>rejects changes of the read-only copies of other sites ({@link CopyGuard});
 *   <li>rejects a command that is too expensive to apply ({@link ApplyCost});
 *   <li>rejects the use of another application's lease ({@link LeaseOwnership});
 *   <li>applies the quotas of the tenant and of the prefixes ({@link TenantQuotas});
 *   <li>delays a writer that fills the history too fast ({@link HistoryThrottle});
 *   <li>lets expensive commands take turns ({@link ApplyQueue});
 *   <li>checks that the store and the memory for keys have room ({@link QuotaEnforcer}), except for a quota;
 *   <li>proposes the command under the user's name, so that each member checks the permissions when it applies it.
 * </ol>
 *
 * <p>The writes that no client causes are in {@link MemberWrites}. An architecture test forbids all other classes to
 * use the proposer.
 */
public final class WriteGate {
    /** How long a write may wait at the gate. Clients usually give up after five seconds. */
    static final Duration MAX_WAIT = Duration.ofSeconds(4);

    /** Commands below both of these values, such as those of a lock, never wait for others. */
    private static final double MAX_TRIVIAL_FRACTION = 1.0 / 4096;

    private static final long MAX_TRIVIAL_CHANGED_BYTES = 768;

    private static final int QUOTA_UPDATE_ATTEMPTS = 3;

    private final MemberContext member;
    private final TenantQuotas quotas;
    private final QuotaEnforcer space;
    private final Listener listener;
    private final Executor timer;

    /** There are two queues, so that ordinary transactions do not wait behind the expensive ones of their tenant. */
    private final ApplyQueue ordinary;

    private final ApplyQueue expensive;

    /** Records writes, including those that the gate rejects. Called on any thread; must not block. */
    @FunctionalInterface
    public interface Listener {
        /**
         * A write has reached the gate.
         *
         * @param request a command of the log, a request of the v2 API, or a request that changes the membership
         * @return receives the response or the failure
         */
        BiConsumer<@Nullable Object, @Nullable Throwable> onWrite(Principal principal, MessageOrBuilder request);
    }

    public WriteGate(
            MemberContext member,
            TenantQuotas quotas,
            QuotaEnforcer space,
            Listener listener,
            ScheduledExecutorService timer) {
        this.ordinary = new ApplyQueue(timer, MAX_WAIT);
        this.expensive = new ApplyQueue(timer, MAX_WAIT);
        this.member = member;
        this.quotas = quotas;
        this.space = space;
        this.listener = listener;
        this.timer = timer;
    }

    /** Proposes a command of the v3 API, and returns its response. A rejection fails the stage. */
    <T> CompletionStage<T> propose(Principal principal, InternalRaftRequest.Builder command, Class<T> responseType) {
        return propose(principal, command, result -> result.response(responseType));
    }

    /** Proposes a command of the v3 API, and converts its result to the response. */
    <T> CompletionStage<T> propose(
            Principal principal, InternalRaftRequest.Builder command, Function<AppliedResult, T> toResponse) {
        return propose(principal, command, () -> member.checkCost(command), toResponse);
    }

    /** Proposes a command whose cost the caller may already know. */
    <T> CompletionStage<T> propose(
            Principal principal,
            InternalRaftRequest.Builder command,
            Supplier<ApplyCost> costCheck,
            Function<AppliedResult, T> toResponse) {
        Supplier<CompletionStage<T>> proposal = () -> member.proposer()
                .proposeAs(() -> principal.caller().identify(member.auth()), withLimits(command))
                .thenApply(toResponse);
        return record(principal, command, () -> {
            member.authorizer(principal.caller()).requireExistingUser();
            RequestedChanges changes = RequestedChanges.of(command);
            CopyGuard.check(member, principal.caller(), command, changes);
            requireReceivable(changes.requestBytes());
            ApplyCost cost = costCheck.get();
            Tenant tenant = principal.tenant();
            Supplier<CompletionStage<T>> queued =
                    () -> inTurn(tenant, cost, () -> space.admit(tenant, changes, proposal));
            // An operator must be able to stop the client that has filled the store.
            Supplier<CompletionStage<T>> withRoom = () -> isQuotaUpdate(command)
                    ? space.admitDespiteAlarms(proposal, QUOTA_UPDATE_ATTEMPTS)
                    : space.throttle(tenant, changes, queued);
            return LeaseOwnership.check(
                    member, principal.caller(), changes, timer, () -> quotas.admit(tenant, changes, withRoom));
        });
    }

    /** The number of quotas is limited, so these writes cannot fill the store with keys. */
    private boolean isQuotaUpdate(InternalRaftRequestOrBuilder command) {
        return command.hasPut()
                && Quota.isUpdate(command.getPut())
                && member.store().view().count(KeyRange.prefix(Quota.KEYS)) <= Quota.MAX_COUNT;
    }

    /** A member that cannot receive an entry would never get past it. */
    private void requireReceivable(long requestBytes) {
        long limit = member.limits().smallest().entryBytes();
        if (requestBytes > limit) {
            throw new RequestRejectedException(
                    EtcdError.REQUEST_TOO_LARGE,
                    "another member can receive at most " + limit
                            + " bytes; use the same --max-request-bytes on all members");
        }
    }

    private <T> CompletionStage<T> inTurn(Tenant tenant, ApplyCost cost, Supplier<CompletionStage<T>> proposal) {
        double fraction = Math.max(cost.fractionOfLimits(), cost.readsHistory() ? ApplyQueue.WINDOW : 0);
        if (fraction <= MAX_TRIVIAL_FRACTION && cost.changedBytes() <= MAX_TRIVIAL_CHANGED_BYTES) {
            return proposal.get();
        }
        return (fraction < ApplyQueue.WINDOW / 16 ? ordinary : expensive).submit(tenant, fraction, proposal);
    }

    private InternalRaftRequest.Builder withLimits(InternalRaftRequest.Builder command) {
        if (ApplyCost.canGrow(command)) {
            member.limits().current().forEntries().ifPresent(command::setLimits);
        }
        return command;
    }

    /**
     * Proposes a write of the v2 API. That API may have users of its own, and checks their password for each request.
     *
     * @param needsSpace whether the write may add to the v2 store
     */
    CompletionStage<V2Event> proposeV2(Principal principal, Request.Builder request, boolean needsSpace) {
        requireReceivable(request.build().getSerializedSize());
        long bytes = needsSpace
                ? (long) request.getPathBytes().size() + request.getValBytes().size()
                : 0;
        return record(
                principal,
                request,
                () -> quotas.admit(
                        principal.tenant(),
                        RequestedChanges.ofV2(bytes),
                        () -> member.proposer()
                                .proposeRaw(id -> request.setID(id).build().toByteArray())
                                .thenApply(result -> result.response(V2Event.class))));
    }

    /** Proposes the change of the membership that a client has requested. */
    CompletionStage<?> changeMembership(Principal principal, Message request, LongFunction<MembershipChange> change) {
        return forward(
                principal,
                request,
                () -> member.proposer()
                        .changeMembership(change)
                        .thenApply(result -> result.response(EmptyResponse.class)));
    }

    /** Admits a change of the membership that only the leader can propose, which may be another member. */
    <T> CompletionStage<T> forward(Principal principal, Message request, Supplier<CompletionStage<T>> toLeader) {
        return record(principal, request, () -> {
            member.authorizer(principal.caller()).requireExistingUser();
            return toLeader.get();
        });
    }

    /** Returns whether a command would be rejected because it does not fit into the store. */
    boolean isFullFor(InternalRaftRequestOrBuilder command) {
        return space.isFullFor(RequestedChanges.of(command));
    }

    private <T> CompletionStage<T> record(
            Principal principal, MessageOrBuilder request, Supplier<CompletionStage<T>> write) {
        principal.origin().onWriteStarted();
        BiConsumer<@Nullable Object, @Nullable Throwable> outcome = listener.onWrite(principal, request);
        try {
            return write.get().whenComplete(outcome);
        } catch (RuntimeException rejected) {
            outcome.accept(null, rejected);
            return CompletableFuture.failedFuture(rejected);
        }
    }
}
