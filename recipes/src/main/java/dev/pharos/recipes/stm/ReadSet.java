package dev.pharos.recipes.stm;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The keys that one attempt of a transaction has read. Belongs to the thread that runs it. */
final class ReadSet {
    private final RetryingCommitter committer;
    private final IsolationLevel isolation;
    private final Map<Bytes, GetResult> reads = new LinkedHashMap<>();

    /**
     * Values that the failed attempt before has read, all at one revision. One counts as read when the function asks
     * for it.
     */
    private Map<Bytes, GetResult> prefetched;

    /** The revision of the store at the first read; 0 before it. */
    private long revision;

    ReadSet(RetryingCommitter committer, IsolationLevel isolation, Map<Bytes, GetResult> prefetched) {
        this.committer = committer;
        this.isolation = isolation;
        this.prefetched = prefetched;
    }

    long revision() {
        return revision;
    }

    Set<Bytes> keys() {
        return reads.keySet();
    }

    boolean contains(Bytes key) {
        return reads.containsKey(key);
    }

    /** The revision of the key's value; 0 if there is none. */
    long modRevision(Bytes key) {
        return get(key).map(KeyValue::modRevision).orElse(0L);
    }

    Optional<KeyValue> get(Bytes key) {
        fetch(List.of(key));
        GetResult read = reads.get(key);
        return read == null ? Optional.empty() : read.first();
    }

    /** Reads all keys that weren't read yet, with one request. */
    void fetch(Collection<Bytes> keys) {
        if (revision == 0 && !prefetched.keySet().containsAll(keys)) {
            // They are older than the values that are read now, and may be inconsistent with them.
            prefetched = Map.of();
        }
        List<Bytes> missing = keys.stream()
                .distinct()
                .filter(key -> !reads.containsKey(key) && !usePrefetched(key))
                .toList();
        if (!missing.isEmpty()) {
            TxnResult read = read(missing);
            for (int i = 0; i < missing.size(); i++) {
                add(missing.get(i), read.get(i));
            }
        }
    }

    private boolean usePrefetched(Bytes key) {
        GetResult read = prefetched.get(key);
        if (read != null) {
            add(key, read);
        }
        return read != null;
    }

    private void add(Bytes key, GetResult read) {
        reads.put(key, read);
        revision = revision == 0 ? read.revision() : revision;
    }

    private TxnResult read(List<Bytes> keys) {
        if (!isolation.readsSnapshot()) {
            return send(keys, Get::serializable);
        }
        if (revision == 0) {
            return send(keys, get -> get);
        }
        try {
            return send(keys, get -> get.atRevision(revision).serializable());
        } catch (CallFailedException failure) {
            if (!failure.is(EtcdError.FUTURE_REVISION)) {
                throw failure;
            }
            // This member is behind the one that served the first read, so this read must be linearizable.
            return send(keys, get -> get.atRevision(revision));
        }
    }

    private TxnResult send(List<Bytes> keys, UnaryOperator<Get> options) {
        Get[] requests = keys.stream().map(Get::key).map(options).toArray(Get[]::new);
        return Futures.await(committer.commitIdempotent(Txn.of(requests)));
    }
}
