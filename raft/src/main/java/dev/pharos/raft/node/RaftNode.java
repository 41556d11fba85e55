package dev.pharos.raft.node;

import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.raft.error.NodeStoppedException;
import dev.pharos.raft.error.OverloadedException;
import dev.pharos.raft.error.ProposalOutcomeUnknownException;
import dev.pharos.raft.error.RaftException;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.statemachine.RaftObserver;
import dev.pharos.raft.statemachine.StateMachine;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.transport.Inbox;
import dev.pharos.raft.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * A running member of a Raft group, with its own threads. Thread-safe.
 *
 * <pre>
 *  callers, peers ---> [mailbox] ---> RaftLoop ---> Transport (messages that needn't wait for the disk)
 *                          ^            |   |
 *             persisted    |            v   v
 *             applied      +---- LogWriter  Applier ---> StateMachine ---> futures
 *                                  |
 *                                  +---> Transport (messages that had to wait for the disk)
 *
 *  RaftLoop ---> LogReader ---> [mailbox] (entries for a lagging member)
 * </pre>
 *
 * <p>The member consists of four actors, so that neither the disk nor the state machine can delay a heartbeat. The loop
 * owns the core, the writer the log and the applier the state machine; the reader reads earlier entries from disk. An
 * actor processes the work in its mailbox and returns. Any thread may run it: here one of the {@code raft-worker-N} of
 * an {@link ActorPool}, and in a simulation a scheduler. Snapshots are saved and loaded on an executor.
 *
 * <p>Futures complete on the member's threads, so dependent stages must be quick and must not block. They fail with a
 * {@link RaftException}, whose type says whether it is safe to retry.
 *
 * <p>A member stops if its disk fails or an invariant is violated: it calls {@link RaftObserver#onFailure}, fails
 * all futures, and acknowledges nothing after that. The process should then exit.
 *
 * @param <R> the result type of the state machine
 */
public final class RaftNode<R> implements Inbox, AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final MemberStorage storage;
    private final RaftObserver observer;
    private final ExecutorService snapshotExecutor;
    private final ScheduledExecutorService ticker;
    private final ScheduledFuture<?> ticks;
    private final NodeComponents<R> parts;
    private final ActorPool actors;
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicBoolean reported = new AtomicBoolean();
    private final AtomicBoolean isWakePending = new AtomicBoolean();

    RaftNode(RaftNodeBuilder<R> setup) {
        this.storage = setup.storage;
        this.observer = setup.observer;
        String suffix = "-" + Long.toHexString(setup.self);
        this.snapshotExecutor = Executors.newSingleThreadExecutor(work -> daemon(work, "raft-snapshots" + suffix));
        this.ticker = Executors.newSingleThreadScheduledExecutor(work -> daemon(work, "raft-ticks" + suffix));
        this.parts = setup.assemble(snapshotExecutor, this::fail);
        // In the order in which work flows through them.
        this.actors = new ActorPool(suffix, List.of(parts.loop, parts.log, parts.reader, parts.applier), this::fail);
        long nanos = setup.tickInterval.toNanos();
        this.ticks = ticker.scheduleAtFixedRate(this::wake, nanos, nanos, TimeUnit.NANOSECONDS);
        actors.start();
    }

    public static <R> RaftNodeBuilder<R> builder(
            long self, StateMachine<R> machine, MemberStorage storage, Transport transport) {
        return new RaftNodeBuilder<>(self, machine, storage, transport);
    }

    private static Thread daemon(Runnable work, String name) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Wakes the raft loop, so that it checks its clock. */
    private void wake() {
        if (isWakePending.compareAndSet(false, true)) {
            parts.mailbox.put(input -> isWakePending.set(false));
        }
    }

    /**
     * Proposes a command. The future completes when this member has applied it.
     *
     * @param requestId identifies the command among all pending ones of the group; the state machine must find it in
     *     the payload
     * @throws IllegalArgumentException if a proposal with this id is still pending on this member
     */
    public CompletableFuture<R> propose(long requestId, Payload command) {
        return propose(requestId, Proposal.command(command));
    }

    /**
     * Proposes a command without waking the raft loop, so that several proposals can share one turn. Call
     * {@link #wakeLoop} after the last one. The loop may process them earlier if it is already awake, and does so at
     * the next tick at the latest.
     */
    public CompletableFuture<R> proposeQuietly(long requestId, Payload command) {
        Proposal proposal = Proposal.command(command);
        return register(requestId, loop -> loop.propose(requestId, proposal), parts.mailbox::offerQuietly);
    }

    /**
     * Wakes the raft loop for the commands of {@link #proposeQuietly}. Does nothing if they have already been
     * processed.
     */
    public void wakeLoop() {
        parts.mailbox.wakeConsumer();
    }

    /**
     * Proposes a command that is only valid if this member is the leader of the given term. It is appended as an entry
     * of that term, or fails with {@link dev.pharos.raft.error.NotLeaderException}. It is never forwarded.
     */
    public CompletableFuture<R> proposeInTerm(long term, long requestId, Payload command) {
        Proposal proposal = Proposal.command(command);
        return register(requestId, loop -> loop.proposeInTerm(term, requestId, proposal), parts.mailbox::offer);
    }

    /** Proposes a membership change. The state machine must find the request id in its context. */
    public CompletableFuture<R> changeMembership(long requestId, MembershipChange change) {
        return propose(requestId, MembershipChangeCodec.propose(change));
    }

    private CompletableFuture<R> propose(long requestId, Proposal proposal) {
        return register(requestId, loop -> loop.propose(requestId, proposal), parts.mailbox::offer);
    }

    private CompletableFuture<R> register(long requestId, LoopInput input, Predicate<LoopInput> mailbox) {
        CompletableFuture<R> future = parts.proposals.register(requestId);
        if (!future.isDone() && !mailbox.test(input)) {
            parts.proposals.fail(requestId, rejection());
        }
        return future;
    }

    /**
     * Starts a linearizable read. The future completes with an index when this member's state machine has applied it.
     * If you read the state after that, it includes every proposal that was acknowledged by any member before this
     * call.
     */
    public CompletableFuture<Long> readIndex() {
        CompletableFuture<Long> future = new CompletableFuture<>();
        if (!parts.mailbox.offer(new LoopInput.Read(future))) {
            future.completeExceptionally(rejection());
        }
        return future;
    }

    private RaftException rejection() {
        return stopped.get()
                ? new NodeStoppedException("the member is stopped")
                : new OverloadedException("the input queue of the Raft loop is full");
    }

    /** Asks the leader to transfer its leadership to {@code target}. {@link #status} shows whether it did. */
    public void transferLeadership(long target) {
        offer(loop -> loop.core().transferLeadership(target));
    }

    /** Campaigns without waiting for the election timeout. */
    public void campaign() {
        offer(loop -> loop.core().campaign());
    }

    /** Returns the leader's view of the other members; empty if this member doesn't lead. */
    public CompletableFuture<RaftStatus.Peers> peers() {
        CompletableFuture<RaftStatus.Peers> future = new CompletableFuture<>();
        if (!parts.mailbox.offer(new LoopInput.Peers(future))) {
            future.completeExceptionally(rejection());
        }
        return future;
    }

    /** Returns the state of the member after the last turn of its raft loop. */
    public RaftStatus status() {
        return parts.loop.status();
    }

    /** Returns how long the current write to the log has taken so far; zero if there is none. */
    public Duration currentLogWrite() {
        return parts.log.elapsed();
    }

    /** Returns how long the state machine has been working on the current entry; zero if it is idle. */
    public Duration currentApply() {
        return parts.applier.elapsed();
    }

    @Override
    public void receive(RaftMessage message) {
        offer(loop -> loop.step(message));
    }

    @Override
    public void unreachable(long member) {
        offer(loop -> loop.core().unreachable(member));
    }

    @Override
    public void gone(long member) {
        offer(loop -> loop.gone(member));
    }

    private void offer(LoopInput input) {
        if (!parts.mailbox.offer(input)) {
            observer.onDropped();
        }
    }

    private void fail(Throwable cause) {
        if (stopped.compareAndSet(false, true)) {
            stopTicking();
            actors.close();
            failWaiting();
            report(cause);
        }
    }

    private void report(Throwable failure) {
        if (reported.compareAndSet(false, true)) {
            observer.onFailure(failure);
        }
    }

    private boolean finishSnapshots() {
        snapshotExecutor.shutdown();
        try {
            return snapshotExecutor.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return snapshotExecutor.isTerminated();
        }
    }

    private void stopTicking() {
        ticks.cancel(false);
        ticker.shutdown();
    }

    private void failWaiting() {
        parts.proposals.failAll(
                new ProposalOutcomeUnknownException("the member stopped before the outcome of the proposal was known"));
    }

    /**
     * Stops the member and closes its storage. The actors stop in the order in which work flows through them, so that
     * work in progress is completed. After a failure, this only waits for the threads to exit. If a thread doesn't exit
     * in time, this is reported as a failure, and the files stay locked because the thread may still be writing.
     * Further calls have no effect.
     */
    @Override
    public void close() {
        stopped.set(true);
        stopTicking();
        boolean ended = actors.finish(CLOSE_TIMEOUT);
        ended &= finishSnapshots();
        failWaiting();
        if (ended) {
            storage.close();
        } else {
            report(new IllegalStateException(
                    "timed out waiting for the Raft threads to stop; the WAL directory remains locked"));
        }
    }
}
