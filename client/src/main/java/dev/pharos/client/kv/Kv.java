package dev.pharos.client.kv;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Provides blocking access to keys. Reads are linearizable by default. This class is thread-safe.
 *
 * <p>A call that fails or times out throws a {@link CallFailedException}. The outcome of the exception indicates
 * whether a write may have been applied.
 */
public final class Kv {
    private final AsyncKv async;

    Kv(AsyncKv async) {
        this.async = async;
    }

    /** Returns the asynchronous API. */
    public AsyncKv async() {
        return async;
    }

    /** Returns a view of this API that uses the given timeout for each call. */
    public Kv withTimeout(Duration timeout) {
        return new Kv(async.withTimeout(timeout));
    }

    public Optional<KeyValue> get(String key) {
        return get(Get.key(key)).first();
    }

    public Optional<KeyValue> get(Bytes key) {
        return get(Get.key(key)).first();
    }

    public GetResult get(Get request) {
        return Futures.await(() -> async.send(request));
    }

    /**
     * Reads a range of any size at one revision, sorted by key. Pages are fetched while the stream is consumed, so only
     * one page is in memory at a time.
     *
     * <pre>{@code
     * try (Stream<KeyValue> pairs = kv.scan(Get.prefix("users/"))) {
     *     pairs.forEach(this::index);
     * }
     * }</pre>
     *
     * <p>The stream throws a {@link CallFailedException} if a page cannot be read. If the revision is compacted during
     * the scan, the error is {@link EtcdError#COMPACTED}. To continue with a watch after the scan, use
     * {@link AsyncKv#scan}, which provides the revision of the scan.
     *
     * @throws IllegalArgumentException if the request has an order other than ascending keys, or asks only for a count
     */
    public Stream<KeyValue> scan(Get request) {
        Scan scan = async.scan(request);
        return Stream.iterate(Futures.await(scan.fetch()), page -> !page.isEmpty(), page -> Futures.await(scan.fetch()))
                .flatMap(List::stream)
                .onClose(scan::close);
    }

    public PutResult put(String key, String value) {
        return put(Put.of(key, value));
    }

    public PutResult put(Bytes key, Bytes value) {
        return put(Put.of(key, value));
    }

    public PutResult put(Put request) {
        return Futures.await(() -> async.send(request));
    }

    public DeleteResult delete(String key) {
        return delete(Delete.key(key));
    }

    public DeleteResult delete(Bytes key) {
        return delete(Delete.key(key));
    }

    public DeleteResult delete(Delete request) {
        return Futures.await(() -> async.send(request));
    }

    public TxnResult commit(Txn request) {
        return Futures.await(() -> async.send(request));
    }

    /**
     * Compacts the store by deleting the history before the given revision. The state at that revision remains
     * readable.
     */
    public void compact(long revision) {
        Futures.await(() -> async.sendCompaction(revision));
    }

    @Override
    public String toString() {
        return "Kv" + async.endpoints();
    }
}
