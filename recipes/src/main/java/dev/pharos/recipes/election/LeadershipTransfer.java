package dev.pharos.recipes.election;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Transfers a leadership to a chosen candidate, by deleting the keys of all candidates before it in one transaction.
 * The new leader has its own term, greater than that of the old one. The candidates whose keys are deleted notice it
 * and campaign again. Clients that wouldn't notice have keys of another form; if there is one, nothing is transferred.
 */
record LeadershipTransfer(ContenderQueue queue, Leadership leadership, Candidate successor) {
    /** Separates the lease from a number in the keys of this client; the keys of Go clients have only the lease. */
    private static final String NUMBER_SEPARATOR = ".";

    /** A server accepts 128 operations per transaction. */
    private static final int MAX_DELETED = 120;

    CompletableFuture<Boolean> start() {
        Get predecessors =
                Get.prefix(queue.prefix()).createdBetween(0, successor.term()).keysOnly();
        return leadership.client().kv().async().get(predecessors).thenCompose(this::deletePredecessors);
    }

    private CompletableFuture<Boolean> deletePredecessors(GetResult response) {
        List<KeyValue> candidates =
                response.keyValues().stream().filter(queue::contains).toList();
        List<String> predecessors = candidates.stream()
                .map(pair -> pair.key().toUtf8())
                .filter(key -> !key.equals(successor.key()))
                .toList();
        boolean isPossible = predecessors.size() < candidates.size()
                && predecessors.size() <= MAX_DELETED
                && predecessors.contains(leadership.position().key())
                && predecessors.stream().allMatch(LeadershipTransfer::campaignsAgain);
        return isPossible ? commit(predecessors, response.revision()) : CompletableFuture.completedFuture(false);
    }

    private static boolean campaignsAgain(String key) {
        return key.substring(key.lastIndexOf('/')).contains(NUMBER_SEPARATOR);
    }

    private CompletableFuture<Boolean> commit(List<String> predecessors, long revision) {
        Compare isStillCandidate =
                Compare.createRevision(Bytes.fromUtf8(successor.key()), Operator.EQUAL, successor.term());
        Txn change = Txn.when(leadership.guard(), isStillCandidate)
                .then(predecessors.stream().map(Delete::key).toArray(Delete[]::new));
        return new RetryingCommitter(leadership.client())
                .commitExactlyOnce(change, revision)
                .thenCompose(result -> result.succeeded()
                        ? leadership.resignAsync().thenApply(resigned -> true)
                        : CompletableFuture.completedFuture(false));
    }
}
