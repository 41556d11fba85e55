package dev.pharos.kvstore.proposal;

import com.google.protobuf.CodedOutputStream;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.CommandKind;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.raft.error.LeaderLostException;
import dev.pharos.raft.error.MembershipChangeRejectedException;
import dev.pharos.raft.error.NodeStoppedException;
import dev.pharos.raft.error.NotLeaderException;
import dev.pharos.raft.error.OverloadedException;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.node.RaftNode;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Proposes commands to the Raft log and returns their results. Thread-safe.
 *
 * <p>A future fails with a {@link RequestRejectedException} that can be sent to the client. If a command was certainly
 * not accepted because there is no leader, it is proposed again, with backoff, until the timeout. A command with an
 * unknown outcome is never retried.
 */
public final class Proposer {
    private static final int MAX_AUTH_RETRIES = 5;
    private static final Duration INITIAL_DELAY = Duration.ofMillis(5);
    private static final Duration MAX_DELAY = Duration.ofMillis(100);

    /** The approximate memory of a pending command besides its bytes. */
    private static final long OVERHEAD_BYTES = 1024;

    /** No member is ever the leader in term 0. */
    private static final long ANY_TERM = 0;

    private final RaftNode<AppliedResult> node;
    private final RequestIdGenerator ids;
    private final Limits limits;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final ScheduledExecutorService timer;
    private final LongAdder pending = new LongAdder();
    private final Runnable wakeLoop;
    private final ProposerCallbacks callbacks;

    /**
     * The maximum size of a command, the maximum size of all pending commands, and the timeout for finding a leader.
     */
    public record Limits(int maxRequestBytes, long maxPendingBytes, long timeoutMillis) {}

    /**
     * The callbacks of a proposer.
     *
     * @param endOfTurn defers work to the end of an event loop's turn, so that proposals are batched
     * @param onFailed called for each command that failed or whose outcome is unknown
     */
    public record ProposerCallbacks(EndOfTurnExecutor endOfTurn, Runnable onFailed, ProposalListener listener) {}

    /** Receives the duration of commands, for metrics. Called on any thread; must not block. */
    public interface ProposalListener {
        ProposalListener NONE = new ProposalListener() {};

        /** The command was applied, successfully or not. */
        default void applied(CommandKind kind, long nanos) {}

        /** The command wasn't applied, or its outcome is unknown. */
        default void failed(CommandKind kind, long nanos) {}
    }

    public Proposer(
            RaftNode<AppliedResult> node,
            RequestIdGenerator ids,
            Limits limits,
            ScheduledExecutorService timer,
            ProposerCallbacks callbacks) {
        this.callbacks = callbacks;
        this.node = node;
        this.wakeLoop = node::wakeLoop;
        this.ids = ids;
        this.limits = limits;
        this.timer = timer;
    }

    /** Proposes a command without a user. */
    public CompletableFuture<AppliedResult> propose(InternalRaftRequest.Builder request) {
        return proposeAs(() -> AuthInfo.ANONYMOUS, request);
    }

    /**
     * Proposes a command for a user. If another entry changes the auth revision first, the command is rejected without
     * effect. It is then proposed again, provided that the caller's credentials are valid at the new revision.
     */
    public CompletableFuture<AppliedResult> proposeAs(Supplier<AuthInfo> caller, InternalRaftRequest.Builder request) {
        AuthInfo user = caller.get();
        long id = ids.nextId();
        byte[] bytes = encode(request, id, user);
        // The size limit must accept the same requests as that of etcd, whose entries have no limits.
        int limitBytes = request.hasLimits()
                ? CodedOutputStream.computeMessageSize(InternalRaftRequest.LIMITS_FIELD_NUMBER, request.getLimits())
                : 0;
        return bytes.length - limitBytes > limits.maxRequestBytes()
                ? rejected(EtcdError.REQUEST_TOO_LARGE)
                : new UserCommand(caller, user, CommandKind.of(request), bytes).submit(id);
    }

    /**
     * Proposes a command of the member itself that only the leader of this term may propose. It isn't retried in
     * another term.
     */
    public CompletableFuture<AppliedResult> proposeInTerm(long term, InternalRaftRequest.Builder request) {
        long id = ids.nextId();
        return propose(id, encode(request, id, AuthInfo.SYSTEM), CommandKind.of(request), term);
    }

    private static byte[] encode(InternalRaftRequest.Builder request, long id, AuthInfo user) {
        return request.setHeader(RequestHeader.newBuilder()
                        .setID(id)
                        .setUsername(user.user())
                        .setAuthRevision(user.revision()))
                .build()
                .toByteArray();
    }

    /** The command of a user. Keeps only its bytes, which the budget counts. One thread at a time. */
    private final class UserCommand {
        private final Supplier<AuthInfo> caller;
        private final CommandKind kind;
        private AuthInfo user;
        private byte[] bytes;
        private int retries;

        UserCommand(Supplier<AuthInfo> caller, AuthInfo user, CommandKind kind, byte[] bytes) {
            this.caller = caller;
            this.user = user;
            this.kind = kind;
            this.bytes = bytes;
        }

        CompletableFuture<AppliedResult> submit(long id) {
            return propose(id, bytes, kind, ANY_TERM).thenCompose(this::retryIfOutdated);
        }

        private CompletableFuture<AppliedResult> retryIfOutdated(AppliedResult result) {
            AuthInfo current = result.needsNewCredentials() ? caller.get() : user;
            if (current.revision() <= user.revision() || retries++ == MAX_AUTH_RETRIES) {
                return CompletableFuture.completedFuture(result);
            }
            user = current;
            long id = ids.nextId();
            // In protobuf, the fields of a later header replace those of an earlier one.
            byte[] header = encode(InternalRaftRequest.newBuilder(), id, user);
            bytes = ByteBuffer.allocate(bytes.length + header.length)
                    .put(bytes)
                    .put(header)
                    .array();
            return submit(id);
        }
    }

    /**
     * Proposes an encoded command that {@code apply} can parse.
     *
     * @param command creates the command for a given request id
     */
    public CompletableFuture<AppliedResult> proposeRaw(LongFunction<byte[]> command) {
        long id = ids.nextId();
        byte[] bytes = command.apply(id);
        return bytes.length > limits.maxRequestBytes()
                ? rejected(EtcdError.REQUEST_TOO_LARGE)
                : propose(id, bytes, CommandKind.OTHER, ANY_TERM);
    }

    private CompletableFuture<AppliedResult> propose(long id, byte[] bytes, CommandKind kind, long term) {
        long cost = bytes.length + OVERHEAD_BYTES;
        if (pendingBytes.addAndGet(cost) > limits.maxPendingBytes()) {
            pendingBytes.addAndGet(-cost);
            return rejected(EtcdError.TOO_MANY_REQUESTS);
        }
        Payload command = Payload.wrap(bytes);
        Supplier<CompletionStage<AppliedResult>> offer =
                term == ANY_TERM ? () -> proposeBatched(id, command) : () -> node.proposeInTerm(term, id, command);
        Attempt attempt = new Attempt(offer, term);
        return await(attempt).whenComplete((appliedResult, failure) -> {
            pendingBytes.addAndGet(-cost);
            long nanos = System.nanoTime() - attempt.startNanos;
            if (failure == null) {
                callbacks.listener().applied(kind, nanos);
            } else {
                callbacks.listener().failed(kind, nanos);
            }
        });
    }

    /**
     * Proposals of the same event loop turn enter the log together, because waking the Raft loop for each one costs
     * more.
     */
    private CompletionStage<AppliedResult> proposeBatched(long id, Payload command) {
        return callbacks.endOfTurn().runAtEndOfTurn(wakeLoop)
                ? node.proposeQuietly(id, command)
                : node.propose(id, command);
    }

    /**
     * Proposes a membership change. If another one is in progress, retries until that is done or until the timeout.
     *
     * @param change creates the change for a given request id
     */
    public CompletableFuture<AppliedResult> changeMembership(LongFunction<MembershipChange> change) {
        long id = ids.nextPositiveId();
        MembershipChange membershipChange = change.apply(id);
        return await(new Attempt(() -> node.changeMembership(id, membershipChange), ANY_TERM));
    }

    private CompletableFuture<AppliedResult> await(Attempt attempt) {
        pending.increment();
        attempt.tryPropose();
        return attempt.result.whenComplete((appliedResult, failure) -> {
            pending.decrement();
            if (failure != null) {
                callbacks.onFailed().run();
            }
        });
    }

    public long pending() {
        return pending.sum();
    }

    private static <T> CompletableFuture<T> rejected(EtcdError error) {
        return CompletableFuture.failedFuture(new RequestRejectedException(error));
    }

    /** A pending command: retries until there is a result or a timeout. */
    private final class Attempt {
        private final ExponentialBackoff backoff = new ExponentialBackoff(INITIAL_DELAY, MAX_DELAY);
        private final Supplier<CompletionStage<AppliedResult>> offer;
        private final CompletableFuture<AppliedResult> result = new CompletableFuture<>();
        private final long term;
        private final long startNanos = System.nanoTime();

        Attempt(Supplier<CompletionStage<AppliedResult>> offer, long term) {
            this.offer = offer;
            this.term = term;
        }

        void tryPropose() {
            offer.get().whenComplete((appliedResult, failure) -> {
                if (failure == null) {
                    result.complete(appliedResult);
                } else {
                    failed(CompletionCause.of(failure));
                }
            });
        }

        private void failed(Throwable failure) {
            long delayMillis = backoff.nextDelay().toMillis();
            if (failure instanceof NotLeaderException && term != ANY_TERM) {
                result.completeExceptionally(new RequestRejectedException(EtcdError.NOT_LEADER));
            } else if (!(failure instanceof NotLeaderException
                    || failure instanceof MembershipChangeRejectedException)) {
                result.completeExceptionally(new RequestRejectedException(errorFor(failure)));
            } else if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + delayMillis
                    > limits.timeoutMillis()) {
                result.completeExceptionally(new RequestRejectedException(EtcdError.CONTEXT_DEADLINE_EXCEEDED));
            } else {
                scheduleRetry(delayMillis);
            }
        }

        private void scheduleRetry(long delayMillis) {
            try {
                Future<?> unused = timer.schedule(this::tryPropose, delayMillis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closing) {
                result.completeExceptionally(new RequestRejectedException(EtcdError.STOPPED));
            }
        }
    }

    static EtcdError errorFor(Throwable failure) {
        if (failure instanceof OverloadedException) {
            return EtcdError.TOO_MANY_REQUESTS;
        }
        if (failure instanceof LeaderLostException) {
            return EtcdError.TIMEOUT_AFTER_LEADER_FAILURE;
        }
        return failure instanceof NodeStoppedException ? EtcdError.STOPPED : EtcdError.TIMEOUT;
    }

    /**
     * Generates request ids that are unique in the cluster, also across restarts (etcd: idutil.Generator). An id
     * consists of 16 bits of the member id, 40 bits of the start time in milliseconds, and 8 bits of a counter. The
     * counter may overflow into the time bits, because the clock advances at least as fast.
     */
    public static final class RequestIdGenerator {
        private static final int MEMBER_SHIFT = 48;
        private static final int COUNTER_BITS = 8;
        private static final long TIME_MASK = (1L << 40) - 1;

        private final AtomicLong next;

        public RequestIdGenerator(long memberId, long unixMillis) {
            long time = (unixMillis & TIME_MASK) << COUNTER_BITS;
            this.next = new AtomicLong((memberId << MEMBER_SHIFT) | time);
        }

        long nextId() {
            return next.incrementAndGet();
        }

        /** Returns an id that is positive as a signed number. */
        long nextPositiveId() {
            long id;
            do {
                id = nextId() & Long.MAX_VALUE;
            } while (id == 0);
            return id;
        }

        /** Returns whether an id is one of this member, unless another member's id ends with the same 16 bits. */
        public static boolean isOf(long memberId, long requestId) {
            return (requestId ^ (memberId << MEMBER_SHIFT)) >>> MEMBER_SHIFT == 0;
        }
    }

    /**
     * Runs tasks at the end of an event loop's turn. In a turn, an event loop of the network layer reads what has
     * arrived and handles it.
     */
    public interface EndOfTurnExecutor {
        /** For callers that don't run on an event loop. */
        EndOfTurnExecutor NONE = task -> false;

        /**
         * Runs the task at the end of the current turn of the calling thread, once per turn even if it is submitted
         * several times. Returns false, and never runs the task, if the thread is not an event loop.
         */
        boolean runAtEndOfTurn(Runnable task);
    }
}
