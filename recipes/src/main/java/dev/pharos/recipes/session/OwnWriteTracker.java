package dev.pharos.recipes.session;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Tells this program's writes of one key from those of others, by their leases: the response to a write may be lost,
 * and an old lease may still exist while a new one is in use. Not thread-safe.
 */
final class OwnWriteTracker {
    private final Bytes key;

    /**
     * The leases with which this program may have written the key: all that were used since the last confirmed write.
     */
    private final Set<Long> leases = new TreeSet<>();

    /** Whether the first write overwrites the value of another owner. */
    private final boolean takesOver;

    /** The revision of the last confirmed write; 0 before. */
    private long writtenAt;

    private long writtenWith;

    /** The revision of the last known deletion, or write by somebody else. */
    private long overwrittenAt;

    /** @throws IllegalArgumentException if the key is empty */
    OwnWriteTracker(Bytes key, boolean takesOver) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key must not be empty");
        }
        this.key = key;
        this.takesOver = takesOver;
    }

    Bytes key() {
        return key;
    }

    /** Writes the key, unless somebody else owns it. */
    Function<Compare[], Txn> put(Bytes value, long lease) {
        leases.add(lease);
        Put put = Put.of(key, value).withLease(lease);
        if (takesOver && writtenAt == 0) {
            return fence -> Txn.of(put);
        }
        List<Long> own = List.copyOf(leases);
        return fence -> Txn.when(Compare.absent(key)).then(put).otherwise(ifBoundTo(own, fence, put));
    }

    /** Deletes the key if this program owns it. */
    Function<Compare[], Txn> delete() {
        List<Long> own = List.copyOf(leases);
        return fence -> ifBoundTo(own, fence, Delete.key(key));
    }

    private Txn ifBoundTo(List<Long> own, Compare[] fence, Operation write) {
        Txn branches = Txn.when();
        for (long lease : own) {
            branches = Txn.when(Compare.lease(key, Operator.EQUAL, lease))
                    .and(fence)
                    .then(write)
                    .otherwise(branches);
        }
        return branches;
    }

    /**
     * Whether the transaction wrote the key, in whichever of its branches. The last branch is empty and writes nothing.
     */
    static boolean hasWritten(TxnResult result) {
        TxnResult branch = result;
        while (!branch.succeeded()) {
            branch = branch.txn(0);
        }
        return !branch.results().isEmpty();
    }

    /** Records a confirmed write. */
    void recordWrite(long lease, long revision) {
        writtenAt = revision;
        writtenWith = lease;
        leases.removeIf(earlier -> earlier != lease);
    }

    /** Returns the lease of the last confirmed write. */
    long writtenWith() {
        return writtenWith;
    }

    boolean mayHaveWritten() {
        return !leases.isEmpty();
    }

    long writtenAt() {
        return writtenAt;
    }

    /** Called when the store's revisions have gone back. A key that was taken over isn't taken over again. */
    void forgetRevisions() {
        writtenAt = Math.min(writtenAt, 1);
        overwrittenAt = 0;
    }

    /** Whether no later deletion, or write by somebody else, is known. */
    boolean isNewerThanForeignWrites(long revision) {
        return revision > overwrittenAt;
    }

    /** Records a deletion, or a write by somebody else. Returns whether it came after the last confirmed write. */
    boolean recordForeignWrite(long revision) {
        overwrittenAt = Math.max(overwrittenAt, revision);
        return revision > writtenAt;
    }

    boolean isOwnLease(long lease) {
        return leases.contains(lease);
    }
}
