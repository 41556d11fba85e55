package dev.pharos.kvstore.operations;

import com.google.protobuf.Message;
import dev.pharos.kvstore.apply.ApplyCost;
import dev.pharos.kvstore.apply.RangeResponseMapper;
import dev.pharos.kvstore.apply.ReadOnlyTxn;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.MvccStore.FrozenView;
import dev.pharos.kvstore.mvcc.ReadMeter;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.OperationListener.Read;
import dev.pharos.kvstore.operations.ResponseMemoryBudget.MemoryReservation;
import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.kvstore.validation.RequestValidator;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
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
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.proto.pharospb.AddResponse;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.proto.pharospb.ReleaseResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Puts, deletes, transactions and compactions, and the views for reads. Thread-safe. */
public final class KvOperations {
    private static final long MAX_BYTES_ON_EVENT_LOOP = 256 * 1024;
    private static final long MAX_KEYS_ON_EVENT_LOOP = 10_000;

    /**
     * The number of operations, including nested ones, that can be validated on an event loop within about a
     * millisecond.
     */
    private static final int MAX_OPERATIONS_ON_EVENT_LOOP = 1000;

    private static final CompletableFuture<Void> COMPLETED = CompletableFuture.completedFuture(null);

    private final MemberContext member;
    private final WriteGate gate;
    private final int maxTxnOperations;
    private final ResponseMemoryBudget responseMemory;
    private final FairExecutor workers;

    /**
     * The limits of requests.
     *
     * @param maxTxnOperations the maximum number of operations in one branch of a transaction
     * @param responseMemory the memory for responses that are built as a whole
     */
    public record KvLimits(int maxTxnOperations, ResponseMemoryBudget responseMemory) {}

    /**
     * Creates the operations of a member.
     *
     * @param workers run reads that would block an event loop for too long
     */
    public KvOperations(MemberContext member, WriteGate gate, KvLimits limits, FairExecutor workers) {
        this.member = member;
        this.gate = gate;
        this.maxTxnOperations = limits.maxTxnOperations();
        this.responseMemory = limits.responseMemory();
        this.workers = workers;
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

    /** Completes when {@link #view()} has the requested consistency; if that takes a wait, on an event loop. */
    public CompletableFuture<Void> awaitFreshness(Freshness freshness, Tenant tenant) {
        if (freshness == Freshness.SERIALIZABLE) {
            return COMPLETED;
        }
        return member.isLearner()
                ? CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.NOT_SUPPORTED_FOR_LEARNER))
                : member.reads().confirm(tenant);
    }

    public ReadView view() {
        member.listener().viewOpened();
        return member.store().view();
    }

    /** Measures the time of a read until its response is built. */
    public <T> CompletionStage<T> measure(Read read, Supplier<CompletionStage<T>> reading) {
        OperationListener listener = member.listener();
        long startNanos = System.nanoTime();
        CompletionStage<T> response;
        try {
            response = reading.get();
        } catch (RuntimeException rejected) {
            listener.readFailed(read, System.nanoTime() - startNanos);
            throw rejected;
        }
        CompletableFuture<T> future = response.toCompletableFuture();
        if (future.isDone() && !future.isCompletedExceptionally()) {
            listener.readSucceeded(read, System.nanoTime() - startNanos);
            return response;
        }
        return response.whenComplete((result, failure) -> {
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

    /**
     * For callers in this process, on any thread. The gRPC service sends pairs without building this message. The query
     * must not return more than a few pairs.
     */
    public CompletionStage<RangeResponse> range(RangeRequest request, Tenant tenant) {
        RequestValidator.validateRange(request);
        RangeQuery query = RangeQueryMapper.of(request);
        Supplier<RangeResponse> read = () -> {
            ReadView view = view();
            return RangeResponseMapper.toResponse(member.header(view.revision()), view.range(query));
        };
        return awaitFreshness(Freshness.of(request.getSerializable()), tenant).thenCompose(ready -> {
            boolean isQuick = member.store().view().count(query.range()) <= MAX_KEYS_ON_EVENT_LOOP;
            return CompletableFuture.supplyAsync(
                    read, isQuick ? member.reads().executorOf(tenant) : workers.of(tenant));
        });
    }

    /** Returns the memory budget for responses that are built as a whole. */
    public ResponseMemoryBudget responseMemory() {
        return responseMemory;
    }

    /** Callers in this process don't report when a response has been sent, so it only counts until it is built. */
    MemoryReservation reservationUntilBuilt(Tenant tenant) {
        MemoryReservation reservation = responseMemory.reserve(tenant);
        reservation.responseSent();
        return reservation;
    }

    /**
     * Puts a key-value pair.
     *
     * @param reservation the memory for the previous pair, if it is requested
     */
    public CompletionStage<PutResponse> put(Principal principal, PutRequest request, MemoryReservation reservation) {
        InternalRaftRequest.Builder command = InternalRaftRequest.newBuilder().setPut(request);
        try {
            RequestValidator.validatePut(request);
        } catch (RequestRejectedException invalid) {
            throw spaceErrorOr(invalid, command);
        }
        return withMemory(
                reservation,
                ReadCost.bytes(request, member.store().view()),
                () -> gate.propose(principal, command, PutResponse.class));
    }

    /** As in etcd, a full store is reported before an invalid request. */
    private RequestRejectedException spaceErrorOr(
            RequestRejectedException invalid, InternalRaftRequest.Builder command) {
        return gate.isFullFor(command) ? new RequestRejectedException(EtcdError.NO_SPACE) : invalid;
    }

    public CompletionStage<DeleteRangeResponse> deleteRange(Principal principal, DeleteRangeRequest request) {
        return deleteRange(principal, request, reservationUntilBuilt(principal.tenant()));
    }

    public CompletionStage<DeleteRangeResponse> deleteRange(
            Principal principal, DeleteRangeRequest request, MemoryReservation reservation) {
        RequestValidator.validateDeleteRange(request);
        return withMemory(
                reservation,
                ReadCost.bytes(request, member.store().view()),
                () -> gate.propose(
                        principal,
                        InternalRaftRequest.newBuilder().setDeleteRange(request),
                        DeleteRangeResponse.class));
    }

    /** Deletes the keys of a lock's holder, and lets the next holder begin before that is committed. */
    public CompletionStage<ReleaseResponse> release(Principal principal, ReleaseRequest request) {
        return gate.propose(
                        principal,
                        LockReleases.commandOf(request, LeaseOwnership.isHolder(member, principal, request)),
                        TxnResponse.class)
                .thenApply(result -> ReleaseResponse.newBuilder()
                        .setHeader(result.getHeader())
                        .setDeleted(result.getSucceeded())
                        .build());
    }

    /** Adds a number to a counter; see {@link CounterSequencer}. */
    public CompletionStage<AddResponse> add(Principal principal, AddRequest request) {
        InternalRaftRequest.Builder command = CounterSequencer.commandOf(request);
        TxnValidator.validateKeys(command.getTxn());
        return gate.propose(principal, command, TxnResponse.class).thenApply(CounterSequencer::responseOf);
    }

    public CompletionStage<TxnResponse> txn(Principal principal, TxnRequest request) {
        return txn(principal, request, reservationUntilBuilt(principal.tenant()));
    }

    /** Runs a transaction. A read-only transaction is not authorized here. */
    public CompletionStage<TxnResponse> txn(Principal principal, TxnRequest request, MemoryReservation reservation) {
        int operations;
        try {
            operations = TxnValidator.validateOperations(request, maxTxnOperations);
        } catch (RequestRejectedException invalid) {
            throw spaceErrorOr(invalid, InternalRaftRequest.newBuilder().setTxn(request));
        }
        ApplyCost cost = operations <= MAX_OPERATIONS_ON_EVENT_LOOP ? checkCost(request) : null;
        if (cost != null && isQuick(cost)) {
            return executeTxn(principal, request, cost, reservation, Runnable::run);
        }
        // The data may grow while the request waits for a worker, so the worker computes the cost again.
        Executor worker = workers.of(principal.tenant());
        return CompletableFuture.supplyAsync(
                        () -> executeTxn(principal, request, checkCost(request), reservation, worker), worker)
                .thenCompose(response -> response);
    }

    private ApplyCost checkCost(TxnRequest request) {
        return member.checkCost(InternalRaftRequest.newBuilder().setTxn(request));
    }

    private static boolean isQuick(ApplyCost cost) {
        return !cost.readsHistory()
                && cost.visitedKeys() <= MAX_KEYS_ON_EVENT_LOOP
                && cost.readBytes() + cost.changedBytes() <= MAX_BYTES_ON_EVENT_LOOP;
    }

    private ReadView metered(ReadView view) {
        return view.withMeter(new ReadMeter(
                ApplyCost.MAX_VISITED_KEYS, member.limits().smallest().readBytes()));
    }

    /** @param reader runs a read-only transaction once the state is fresh enough */
    private CompletionStage<TxnResponse> executeTxn(
            Principal principal, TxnRequest request, ApplyCost cost, MemoryReservation reservation, Executor reader) {
        InternalRaftRequest.Builder command = InternalRaftRequest.newBuilder().setTxn(request);
        try {
            TxnValidator.validateKeys(request);
        } catch (RequestRejectedException invalid) {
            throw spaceErrorOr(invalid, command);
        }
        if (!Rpc.TXN.writes(request)) {
            Freshness freshness = Freshness.of(TxnValidator.isSerializable(request));
            return measure(
                    Read.TXN,
                    () -> awaitFreshness(freshness, principal.tenant())
                            .thenComposeAsync(ready -> read(request, reservation), reader));
        }
        return withMemory(
                reservation,
                ReadCost.bytes(request, metered(member.store().view())),
                () -> gate.propose(principal, command, () -> cost, result -> result.response(TxnResponse.class)));
    }

    private CompletionStage<TxnResponse> read(TxnRequest request, MemoryReservation reservation) {
        ReadView view = view();
        long bytes = ReadCost.bytes(request, metered(view));
        Executor executor = bytes <= MAX_BYTES_ON_EVENT_LOOP ? Runnable::run : workers.of(reservation.tenant());
        Supplier<TxnResponse> reading = () -> ReadOnlyTxn.run(request, metered(view), member.header(view.revision()));
        return withMemory(reservation, bytes, () -> CompletableFuture.supplyAsync(reading, executor));
    }

    /**
     * Builds a response whose size the client can choose: at once if it is small, and otherwise on a worker, after
     * its memory has been reserved.
     *
     * @param bytes returns an estimate of the memory for the response, in constant time
     */
    <T extends Message> CompletionStage<T> build(
            MemoryReservation reservation, LongSupplier bytes, Supplier<T> response) {
        Executor executor =
                bytes.getAsLong() <= MAX_BYTES_ON_EVENT_LOOP ? Runnable::run : workers.of(reservation.tenant());
        return CompletableFuture.supplyAsync(
                        () -> withMemory(
                                reservation,
                                bytes.getAsLong(),
                                () -> CompletableFuture.completedFuture(response.get())),
                        executor)
                .thenCompose(built -> built);
    }

    /** Reserves the memory before proposing, because this member must hold the response when it applies the entry. */
    private static <T extends Message> CompletionStage<T> withMemory(
            MemoryReservation reservation, long bytes, Supplier<CompletionStage<T>> operation) {
        if (bytes > ResponseMemoryBudget.UNCOUNTED_BYTES) {
            reservation.acquire(bytes);
        }
        CompletionStage<T> response;
        try {
            response = operation.get();
        } catch (RuntimeException rejected) {
            reservation.responseBuilt();
            throw rejected;
        }
        return response.whenComplete((built, failure) -> {
            boolean fits = failure != null || reservation.tryCover(built.getSerializedSize());
            reservation.responseBuilt();
            if (!fits) {
                throw RequestRejectedException.responseDropped();
            }
        });
    }

    /** Compacts the store. If the request is physical, waits until the compacted records are removed. */
    public CompletionStage<CompactionResponse> compact(Principal principal, CompactionRequest request) {
        CompletableFuture<CompletionStage<?>> removal = new CompletableFuture<>();
        CompletionStage<CompactionResponse> applied =
                gate.propose(principal, InternalRaftRequest.newBuilder().setCompaction(request), result -> {
                    removal.complete(result.backgroundWork());
                    return result.response(CompactionResponse.class);
                });
        return request.getPhysical()
                ? applied.thenCompose(response -> removal.join().thenApply(removed -> response))
                : applied;
    }

    /** Returns etcd's error behind a failed stage; empty if the failure is of another kind. */
    public static Optional<EtcdError> errorOf(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        return cause instanceof RequestRejectedException rejected ? Optional.of(rejected.error()) : Optional.empty();
    }
}
