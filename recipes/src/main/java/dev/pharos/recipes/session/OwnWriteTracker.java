package dev.pharos.recipes.session;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.wire.value.Bytes;
import java.util.Set;
import java.util.TreeSet;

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

    /** Writes the key, unless somebody else owns it. The branches are nested, so that a fence covers them all. */
    Txn put(Bytes value, long lease) {
        leases.add(lease);
        Put put = Put.of(key, value).withLease(lease);
        if (takesOver && writtenAt == 0) {
            return Txn.of(put);
        }
        Txn branches = Txn.when();
        for (long earlier : leases) {
            branches = boundTo(earlier).then(put).otherwise(branches);
        }
        return Txn.of(Txn.when(Compare.absent(key)).then(put).otherwise(branches));
    }

    /** Deletes the key if this program owns it. */
    Txn delete() {
        Txn branches = Txn.when();
        for (long earlier : leases) {
            branches = boundTo(earlier).then(Delete.key(key)).otherwise(branches);
        }
        return Txn.of(branches);
    }

    private Txn boundTo(long lease) {
        return Txn.when(Compare.lease(key, Operator.EQUAL, lease));
    }

    /**
     * Whether the transaction wrote the key, in whichever of its branches. The last branch is empty and writes nothing.
     */
    static boolean hasWritten(TxnResult result) {
        if (!(result.results().get(0) instanceof TxnResult nested)) {
            return true;
        }
        TxnResult branch = nested;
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
