package dev.pharos.recipes.stm;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.contention.FairTurn;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.recipes.stm.Transaction.PendingWrite;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Commits the reads and writes of one run of the function as a transaction of the store. Belongs to the thread of the
 * function.
 */
final class CommitAttempt {
    private final RetryingCommitter committer;
    private final IsolationLevel isolation;
    private final List<Compare> guards;
    private final ReadSet readSet;
    private final Map<Bytes, PendingWrite> writes;

    CommitAttempt(RetryingCommitter committer, IsolationLevel isolation, List<Compare> guards, Transaction done) {
        this.committer = committer;
        this.isolation = isolation;
        this.guards = guards;
        this.readSet = done.readSet;
        this.writes = done.writes;
    }

    /**
     * The commit failed because other clients wrote keys since they were read.
     *
     * @param written the keys that they wrote
     * @param now the current values of the keys that the function had read; empty at isolation levels without snapshots
     */
    record WriteConflict(List<Bytes> written, Map<Bytes, GetResult> now) {}

    Optional<WriteConflict> commit(FairTurn turn) {
        Compare[] conditions = conditions();
        if (conditions.length == 0 && writes.isEmpty()) {
            return Optional.empty();
        }
        Set<Bytes> checked = checked();
        Txn txn = Txn.when(conditions)
                .then(writes.values().stream().map(PendingWrite::operation).toArray(Operation[]::new))
                .otherwise(checked.stream().map(this::readAgain).toArray(Operation[]::new));
        if (!guards.isEmpty()) {
            txn = txn.otherwise(Txn.when(guards.toArray(Compare[]::new)));
        }
        TxnResult result = commit(txn, turn);
        return result.succeeded() ? Optional.empty() : Optional.of(conflict(checked, result));
    }

    private TxnResult commit(Txn txn, FairTurn turn) {
        if (isAppliedOnce()) {
            try {
                return Futures.await(send(txn.and(turn.conditions(writes.keySet()))));
            } catch (CallFailedException failure) {
                // A transaction that would exceed the operation limit ignores the turns of others.
                if (!failure.is(EtcdError.TOO_MANY_OPERATIONS)) {
                    throw failure;
                }
            }
        }
        return Futures.await(send(txn));
    }

    /** Returns the keys that the function has read or written. */
    Set<Bytes> usedKeys() {
        Set<Bytes> keys = new LinkedHashSet<>(readSet.keys());
        keys.addAll(writes.keySet());
        return keys;
    }

    private Compare[] conditions() {
        List<Compare> conditions = new ArrayList<>(guards);
        if (isolation.checksReads()) {
            readSet.keys()
                    .forEach(key -> conditions.add(Compare.modRevision(key, Operator.EQUAL, readSet.modRevision(key))));
        }
        if (isolation.checksWrites() && readSet.revision() > 0) {
            long nextRevision = readSet.revision() + 1;
            writes.keySet().forEach(key -> conditions.add(Compare.modRevision(key, Operator.LESS, nextRevision)));
        }
        return conditions.toArray(Compare[]::new);
    }

    /** The keys that the conditions check. */
    private Set<Bytes> checked() {
        Set<Bytes> checked = new LinkedHashSet<>();
        if (isolation.checksReads()) {
            checked.addAll(readSet.keys());
        }
        if (isolation.checksWrites()) {
            checked.addAll(writes.keySet());
        }
        return checked;
    }

    /** Reads a key again, for the next attempt and to find the conflicting keys. */
    private Get readAgain(Bytes key) {
        return isSnapshotRead(key) ? Get.key(key) : Get.key(key).keysOnly();
    }

    private boolean isSnapshotRead(Bytes key) {
        return isolation.readsSnapshot() && readSet.contains(key);
    }

    private CompletableFuture<TxnResult> send(Txn txn) {
        if (writes.isEmpty()) {
            return committer.commitIdempotent(txn);
        }
        return isAppliedOnce() ? committer.commitExactlyOnce(txn, readSet.revision()) : committer.commitAtMostOnce(txn);
    }

    /** Whether the transaction makes its own conditions false, so that it can't be applied twice. */
    private boolean isAppliedOnce() {
        if (isolation.checksWrites()) {
            return readSet.revision() > 0;
        }
        return isolation.checksReads() && writes.entrySet().stream().anyMatch(this::changesReadKey);
    }

    private boolean changesReadKey(Map.Entry<Bytes, PendingWrite> write) {
        Bytes key = write.getKey();
        return readSet.contains(key) && (write.getValue().value().isPresent() || readSet.modRevision(key) > 0);
    }

    private WriteConflict conflict(Set<Bytes> checked, TxnResult rejection) {
        if (!guards.isEmpty() && !rejection.txn(checked.size()).succeeded()) {
            throw new GuardFailedException();
        }
        List<Bytes> written = new ArrayList<>();
        Map<Bytes, GetResult> now = new HashMap<>();
        int index = 0;
        for (Bytes key : checked) {
            GetResult response = rejection.get(index++);
            long writtenAt = response.first().map(KeyValue::modRevision).orElse(0L);
            if (readSet.contains(key) ? writtenAt != readSet.modRevision(key) : writtenAt > readSet.revision()) {
                written.add(key);
            }
            if (isSnapshotRead(key)) {
                now.put(key, response);
            }
        }
        return new WriteConflict(written, now);
    }
}
