package dev.pharos.recipes.stm;

import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.value.Bytes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The view of the store that {@link Stm} passes to a function. Reads see the transaction's own writes. Writes are
 * buffered until the function returns. An instance may be used only while the function runs, and only by its thread.
 */
public final class Transaction {
    final ReadSet readSet;
    final Map<Bytes, PendingWrite> writes = new LinkedHashMap<>();

    Transaction(ReadSet readSet) {
        this.readSet = readSet;
    }

    public Optional<String> get(String key) {
        return get(Bytes.fromUtf8(key)).map(Bytes::toUtf8);
    }

    public Optional<Bytes> get(Bytes key) {
        PendingWrite pending = writes.get(key);
        return pending == null ? readSet.get(key).map(KeyValue::value) : pending.value();
    }

    /** Reads several keys with one request. They count as read even if the function doesn't use them. */
    public void prefetch(String... keys) {
        readSet.fetch(Arrays.stream(keys).map(Bytes::fromUtf8).toList());
    }

    public void put(String key, String value) {
        put(Bytes.fromUtf8(key), Bytes.fromUtf8(value));
    }

    public void put(Bytes key, Bytes value) {
        writes.put(key, new PendingWrite(Optional.of(value), Put.of(key, value)));
    }

    /** Writes a key that is bound to a lease. */
    public void put(Bytes key, Bytes value, long lease) {
        writes.put(key, new PendingWrite(Optional.of(value), Put.of(key, value).withLease(lease)));
    }

    public void delete(String key) {
        delete(Bytes.fromUtf8(key));
    }

    public void delete(Bytes key) {
        writes.put(key, new PendingWrite(Optional.empty(), Delete.key(key)));
    }

    /**
     * What a transaction is to do to a key.
     *
     * @param value empty if it deletes the key
     */
    record PendingWrite(Optional<Bytes> value, Operation operation) {}
}
