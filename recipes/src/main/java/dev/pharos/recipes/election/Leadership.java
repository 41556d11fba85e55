package dev.pharos.recipes.election;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.metrics.RecipeMeter;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.recipes.internal.telemetry.Telemetry;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The leadership of an elected candidate, which lasts until the candidate resigns or loses it. The leadership is lost
 * if its lease is not renewed in time, if the lease is revoked, or if another client deletes the key. A loss does not
 * stop the application, so its writes must be guarded. This class is thread-safe.
 */
public final class Leadership implements AutoCloseable {

    /** Separates the lease from a number in the keys of this client; the keys of Go clients have only the lease. */
    private static final String NUMBER_SEPARATOR = ".";

    /** A server accepts 128 operations per transaction. */
    private static final int MAX_DELETED = 120;

    private final Client client;
    private final ContenderQueue queue;
    private final QueuePosition position;
    private final DistributedAtomicValue<String> value;

    Leadership(ContenderQueue queue, QueuePosition position) {
        this.client = queue.session().client();
        this.queue = queue;
        this.position = position;
        this.value = DistributedAtomicValue.ofString(client, position.key());
        Telemetry telemetry = new Telemetry(client, queue.name());
        telemetry.record(RecipeMeter.LEADER, 1);
        detach(position.whenHoldEnded().thenAccept(isLost -> {
            telemetry.record(RecipeMeter.LEADER, -1);
            telemetry.record(RecipeMeter.LEADERSHIP_LOSSES, isLost ? 1 : 0);
        }));
        position.watchKey();
    }

    QueuePosition position() {
        return position;
    }

    /** Completes on a callback thread when the leadership has ended, or the leader must stop. */
    CompletableFuture<?> whenEnded() {
        return InternalClients.dispatcher(client)
                .dispatch(CompletableFuture.anyOf(position.whenHoldEnded(), position.lost()));
    }

    /** Returns the term, which is greater than the terms of all earlier leaders. */
    public long term() {
        return position.revision();
    }

    /** Returns a transaction condition that is true as long as this leadership lasts. */
    public Compare guard() {
        return position.guard();
    }

    /** Returns whether the leadership is known to be held, according to the lease's local clock. Sends no request. */
    public boolean isHeld() {
        return !remaining().isZero();
    }

    /** Returns how long the leadership lasts at least without another lease renewal, or zero if it has ended. */
    public Duration remaining() {
        return position.remaining();
    }

    /**
     * Returns a future that completes on a callback thread when the leadership is lost. The future never completes
     * after a resignation, and cannot be cancelled. In an orderly shutdown, it also completes to ask the leader to
     * resign.
     */
    public CompletableFuture<Void> lost() {
        return position.lost();
    }

    /** Like {@link #isHeld}, but also true while a shutdown waits for the leader's work. */
    boolean isExclusive() {
        return !position.isLost() && !position.whenHoldEnded().isDone();
    }

    /**
     * Changes the value that this leader publishes. Observers of the election are notified.
     *
     * @throws LeadershipLostException if this candidate is no longer the leader
     */
    public void proclaim(String newValue) {
        Futures.await(proclaimAsync(newValue));
    }

    /** Asynchronous variant of {@link #proclaim}. */
    public CompletableFuture<Void> proclaimAsync(String newValue) {
        return value.computeAsync(old -> {
                    if (old.isEmpty()) {
                        throw new LeadershipLostException(position.key());
                    }
                    return Optional.of(newValue);
                })
                .thenApply(proclaimed -> null);
    }

    /**
     * Resigns, and waits until the next candidate can lead. If the cluster doesn't respond within 5 seconds, the
     * resignation continues in the background. Idempotent.
     */
    public void resign() {
        Futures.awaitUninterruptibly(position.release(), QueuePosition.RELEASE_TIMEOUT);
    }

    /** Asynchronous variant of {@link #resign}. */
    public CompletableFuture<Void> resignAsync() {
        return InternalClients.dispatcher(client).dispatch(position.release());
    }

    /** Same as {@link #resign}. */
    @Override
    public void close() {
        resign();
    }

    /**
     * Transfers the leadership to the given candidate. The candidates ahead of it move to the end of the queue.
     *
     * @return false if nothing was changed. That happens if the successor has left the election, if this leadership has
     *     ended, or if a candidate ahead of the successor cannot be moved because it uses another client library, such
     *     as etcd's Go client. It also happens if more than 120 candidates are ahead of the successor
     */
    public boolean transferTo(Candidate successor) {
        return Futures.await(transferToAsync(successor));
    }

    /** Asynchronous variant of {@link #transferTo}. */
    public CompletableFuture<Boolean> transferToAsync(Candidate successor) {
        Get upToSuccessor =
                Get.prefix(queue.prefix()).createdBetween(0, successor.term()).keysOnly();
        return client.kv().async().get(upToSuccessor).thenCompose(response -> deletePredecessors(successor, response));
    }

    /**
     * Deletes the keys of all candidates before the successor in one transaction. The new leader has its own term,
     * greater than that of the old one. The candidates whose keys are deleted notice it and campaign again. Clients
     * that would not notice use a different key format. If such a key is among the predecessors, nothing is
     * transferred.
     */
    private CompletableFuture<Boolean> deletePredecessors(Candidate successor, GetResult response) {
        List<KeyValue> candidates =
                response.keyValues().stream().filter(queue::contains).toList();
        List<String> predecessors = candidates.stream()
                .map(pair -> pair.key().toUtf8())
                .filter(key -> !key.equals(successor.key()))
                .toList();
        boolean isPossible = predecessors.size() < candidates.size()
                && predecessors.size() <= MAX_DELETED
                && predecessors.contains(position.key())
                && predecessors.stream().allMatch(Leadership::campaignsAgain);
        if (!isPossible) {
            return CompletableFuture.completedFuture(false);
        }
        Compare isStillCandidate =
                Compare.createRevision(Bytes.fromUtf8(successor.key()), Operator.EQUAL, successor.term());
        Txn change = Txn.when(guard(), isStillCandidate)
                .then(predecessors.stream().map(Delete::key).toArray(Delete[]::new));
        return new RetryingCommitter(client)
                .commitExactlyOnce(change, response.revision())
                .thenCompose(result -> result.succeeded()
                        ? resignAsync().thenApply(resigned -> true)
                        : CompletableFuture.completedFuture(false));
    }

    private static boolean campaignsAgain(String key) {
        return key.substring(key.lastIndexOf('/')).contains(NUMBER_SEPARATOR);
    }

    @Override
    public String toString() {
        return "Leadership[" + position.key() + ", term " + term() + ", " + (isHeld() ? "held" : "ended") + "]";
    }
}
