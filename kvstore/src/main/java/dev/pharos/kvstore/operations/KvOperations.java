package dev.pharos.kvstore.operations;

import com.google.protobuf.Message;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.RangeResponseMapper;
import dev.pharos.kvstore.apply.RangeSource;
import dev.pharos.kvstore.apply.ReadOnlyTxn;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeResult;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.FrozenView;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.OperationListener.Read;
import dev.pharos.kvstore.operations.ResponseMemoryBudget.MemoryReservation;
import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.kvstore.validation.RequestValidator;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.budget.FairExecutor;
import dev.pharos.wire.internal.budget.Tenant;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.CompactionResponse;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Puts, deletes, transactions and compactions, and the views for reads. Thread-safe. */
public final class KvOperations {
    private static final long MAX_BYTES_ON_EVENT_LOOP = 256 * 1024;

    /**
     * The number of operations, including nested ones, that can be validated on an event loop within about a
     * millisecond.
     */
    private static final int MAX_OPERATIONS_ON_EVENT_LOOP = 1000;

    private static final CompletableFuture<Void> COMPLETED = CompletableFuture.completedFuture(null);

    private final MemberContext member;
    private final QuotaEnforcer quota;
    private final int maxTxnOperations;
    private final ResponseMemoryBudget answers;
    private final FairExecutor workers;
    private final Caller caller;
    private final Tenant tenant;

    /**
     * The limits of requests.
     *
     * @param maxTxnOperations the maximum number of operations in one branch of a transaction
     * @param responseMemory the memory for responses that are built as a whole
     */
    public record KvLimits(int maxTxnOperations, ResponseMemoryBudget responseMemory) {}

    /** @param workers run reads that would block an event loop for too long */
    public KvOperations(MemberContext member, QuotaEnforcer quota, KvLimits limits, FairExecutor workers) {
        this.member = member;
        this.quota = quota;
        this.maxTxnOperations = limits.maxTxnOperations();
        this.answers = limits.responseMemory();
        this.workers = workers;
        this.caller = Caller.ANONYMOUS;
        this.tenant = Tenant.SERVER;
    }

    private KvOperations(KvOperations shared, Caller caller, Tenant tenant) {
        this.member = shared.member;
        this.quota = shared.quota;
        this.maxTxnOperations = shared.maxTxnOperations;
        this.answers = shared.answers;
        this.workers = shared.workers;
        this.caller = caller;
        this.tenant = tenant;
    }

    /**
     * Returns the same operations, with writes that are proposed for this caller. Reads are not authorized here.
     *
     * @param payer is charged for the memory of the operations
     */
    public KvOperations onBehalfOf(Caller other, Tenant payer) {
        return new KvOperations(this, other, payer);
    }

    /** The consistency of a read. */
    public enum Freshness {
        /** The state contains everything that was acknowledged before the call. */
        LINEARIZABLE,
        /** The current state of this member, which may be stale. */
        SERIALIZABLE;

        public static Freshness of(boolean serializable) {
            return serializable ? SERIALIZABLE : LINEARIZABLE;
        }
    }

    /** Completes when {@link #view()} has the requested consistency. */
    public CompletableFuture<Void> awaitFreshness(Freshness freshness) {
        if (freshness == Freshness.SERIALIZABLE) {
            return COMPLETED;
        }
        return member.isLearner()
                ? CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.NOT_SUPPORTED_FOR_LEARNER))
                : member.reads().confirm();
    }

    public ReadView view() {
        member.listener().viewOpened();
        return member.store().view();
    }

    /** Measures the time of a read until its response is built. */
    public <T> CompletionStage<T> measure(Read read, Supplier<CompletionStage<T>> reading) {
        OperationListener listener = member.listener();
        long startNanos = System.nanoTime();
        CompletionStage<T> answer;
        try {
            answer = reading.get();
        } catch (RuntimeException refused) {
            listener.readFailed(read, System.nanoTime() - startNanos);
            throw refused;
        }
        CompletableFuture<T> future = answer.toCompletableFuture();
        if (future.isDone() && !future.isCompletedExceptionally()) {
            listener.readSucceeded(read, System.nanoTime() - startNanos);
            return answer;
        }
        return answer.whenComplete((result, failure) -> {
            long nanos = System.nanoTime() - startNanos;
            if (failure == null) {
                listener.readSucceeded(read, nanos);
            } else {
                listener.readFailed(read, nanos);
            }
        });
    }

    /** Returns a snapshot of the current state for long reads. The caller must close it. */
    public FrozenView freeze() {
        return member.store().openFrozenView();
    }

    public MemberContext member() {
        return member;
    }

    /** For callers in this process. The gRPC service sends pairs without building this message. */
    public CompletionStage<RangeResponse> range(RangeRequest request) {
        RequestValidator.validateRange(request);
        return awaitFreshness(Freshness.of(request.getSerializable())).thenApply(ready -> {
            ReadView view = view();
            return RangeResponseMapper.toResponse(
                    member.header(view.revision()), view.range(RangeQueryMapper.of(request)));
        });
    }

    /** Returns the memory budget for responses that are built as a whole. */
    public ResponseMemoryBudget responseMemory() {
        return answers;
    }

    /** Callers in this process don't report when a response has been sent, so it only counts until it is built. */
    private MemoryReservation reservationUntilBuilt() {
        MemoryReservation reservation = answers.reserve(tenant);
        reservation.responseSent();
        return reservation;
    }

    /**
     * Puts a key-value pair.
     *
     * @param reservation the memory for the previous pair, if it is requested
     */
    public CompletionStage<PutResponse> put(PutRequest request, MemoryReservation reservation) {
        return after(quota.check(tenant, request), () -> {
            RequestValidator.validatePut(request);
            if (quota.isClosedFor(request)) {
                return noSpace();
            }
            return withMemory(
                    reservation,
                    ReadCost.bytes(request, member.store().view()),
                    () -> quota.withLongKeys(
                            tenant,
                            quota.longKeyBytes(request),
                            () -> propose(InternalRaftRequest.newBuilder().setPut(request), PutResponse.class)));
        });
    }

    public CompletionStage<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        return deleteRange(request, reservationUntilBuilt());
    }

    public CompletionStage<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, MemoryReservation reservation) {
        RequestValidator.validateDeleteRange(request);
        boolean isPlain = request.getRangeEnd().isEmpty() && !request.getPrevKv();
        return withMemory(
                reservation,
                isPlain ? 0 : ReadCost.bytes(request, member.store().view()),
                () -> propose(InternalRaftRequest.newBuilder().setDeleteRange(request), DeleteRangeResponse.class));
    }

    public CompletionStage<TxnResponse> txn(TxnRequest request) {
        return txn(request, reservationUntilBuilt());
    }

    public CompletionStage<TxnResponse> txn(TxnRequest request, MemoryReservation reservation) {
        return after(quota.check(tenant, request), () -> {
            int operations = TxnValidator.validateOperations(request, maxTxnOperations);
            if (operations <= MAX_OPERATIONS_ON_EVENT_LOOP
                    && ReadCost.isQuick(request, member.store().view())) {
                return executeTxn(request, reservation, Runnable::run);
            }
            Executor worker = workers.of(tenant);
            return CompletableFuture.supplyAsync(() -> executeTxn(request, reservation, worker), worker)
                    .thenCompose(answer -> answer);
        });
    }

    /** @param reader runs a read-only transaction once the state is fresh enough */
    private CompletionStage<TxnResponse> executeTxn(
            TxnRequest request, MemoryReservation reservation, Executor reader) {
        TxnValidator.validateKeys(request);
        if (TxnValidator.isReadOnly(request)) {
            Freshness freshness = Freshness.of(TxnValidator.isSerializable(request));
            return measure(
                    Read.TXN,
                    () -> awaitFreshness(freshness).thenComposeAsync(ready -> read(request, reservation), reader));
        }
        if (quota.isClosedFor(request)) {
            return noSpace();
        }
        return withMemory(
                reservation,
                ReadCost.bytes(request, member.store().view()),
                () -> quota.withLongKeys(
                        tenant,
                        quota.longKeyBytes(request),
                        () -> propose(InternalRaftRequest.newBuilder().setTxn(request), TxnResponse.class)));
    }

    private static <T> CompletionStage<T> noSpace() {
        return CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.NO_SPACE));
    }

    private CompletionStage<TxnResponse> read(TxnRequest request, MemoryReservation reservation) {
        ReadView view = view();
        long bytes = ReadCost.bytes(request, view);
        Executor executor = bytes <= MAX_BYTES_ON_EVENT_LOOP ? Runnable::run : workers.of(tenant);
        Supplier<TxnResponse> reading =
                () -> ReadOnlyTxn.run(request, new ViewReader(view), member.header(view.revision()));
        return withMemory(reservation, bytes, () -> CompletableFuture.supplyAsync(reading, executor));
    }

    /**
     * Reserves the memory before the proposal, because this member must be able to hold what the entry makes it read.
     */
    private static <T extends Message> CompletionStage<T> withMemory(
            MemoryReservation reservation, long bytes, Supplier<CompletionStage<T>> operation) {
        if (bytes > 0) {
            reservation.acquire(bytes);
        }
        CompletionStage<T> answer;
        try {
            answer = operation.get();
        } catch (RuntimeException refused) {
            reservation.responseBuilt();
            throw refused;
        }
        return answer.whenComplete((built, failure) -> {
            boolean fits = failure != null || reservation.tryCover(built.getSerializedSize());
            reservation.responseBuilt();
            if (!fits) {
                throw RequestRejectedException.responseDropped();
            }
        });
    }

    /** Compacts the store. If the request is physical, waits until the compacted records are removed. */
    public CompletionStage<CompactionResponse> compact(CompactionRequest request) {
        CompletionStage<AppliedResult> applied =
                member.proposer().propose(InternalRaftRequest.newBuilder().setCompaction(request));
        return applied.thenCompose(compacted -> {
            CompactionResponse answer = compacted.response(CompactionResponse.class);
            return request.getPhysical()
                    ? compacted.backgroundWork().thenApply(removed -> answer)
                    : CompletableFuture.completedFuture(answer);
        });
    }

    /** As in etcd, the quota is checked before the request is validated. */
    private static <T extends Message> CompletionStage<T> after(
            CompletionStage<Void> check, Supplier<CompletionStage<T>> request) {
        CompletableFuture<Void> checked = check.toCompletableFuture();
        // Nearly always there is enough space and the check is complete.
        return checked.isDone() && !checked.isCompletedExceptionally()
                ? request.get()
                : check.thenCompose(enough -> request.get());
    }

    private <T extends Message> CompletionStage<T> propose(InternalRaftRequest.Builder request, Class<T> type) {
        return quota.admitAndPropose(caller, tenant, request, type);
    }

    /** Adapts a view for read-only transactions. */
    private record ViewReader(ReadView view) implements RangeSource {
        @Override
        public long revision() {
            return view.revision();
        }

        @Override
        public long compactRevision() {
            return view.lastCompaction();
        }

        @Override
        public RangeResult range(RangeQuery query) {
            return view.range(query);
        }
    }

    /** Returns etcd's error behind a failed stage; empty if the failure is of another kind. */
    public static Optional<EtcdError> errorOf(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        return cause instanceof RequestRejectedException rejected ? Optional.of(rejected.error()) : Optional.empty();
    }
}
