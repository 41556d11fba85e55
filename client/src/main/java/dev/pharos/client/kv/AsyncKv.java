package dev.pharos.client.kv;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.Namespace;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Provides asynchronous access to keys. This class is thread-safe.
 *
 * <p>The returned futures complete on callback threads and can be cancelled. A future can only fail with a
 * {@link CallFailedException}.
 */
public final class AsyncKv {
    private final KvRpc rpc;
    private final Namespace namespace;
    private final ResultDecoder decoder;
    private final Duration timeout;
    private final CallbackDispatcher dispatcher;

    AsyncKv(KvRpc rpc, Namespace namespace, Duration timeout, CallbackDispatcher dispatcher) {
        this.rpc = rpc;
        this.namespace = namespace;
        this.decoder = new ResultDecoder(namespace);
        this.timeout = timeout;
        this.dispatcher = dispatcher;
    }

    /** Returns a view of this API that uses the given timeout for each call. */
    public AsyncKv withTimeout(Duration newTimeout) {
        return new AsyncKv(rpc, namespace, newTimeout, dispatcher);
    }

    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return get(Bytes.fromUtf8(key));
    }

    public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
        return dispatcher.dispatch(Futures.map(send(Get.key(key)), GetResult::first));
    }

    public CompletableFuture<GetResult> get(Get request) {
        return dispatcher.dispatch(send(request));
    }

    /**
     * Reads a range of any size page by page.
     *
     * @throws IllegalArgumentException if the request has an order other than ascending keys, or asks only for a count
     */
    public Scan scan(Get request) {
        return new Scan(rpc, namespace.addPrefix(request.toScanRequest()), decoder, timeout, dispatcher);
    }

    public CompletableFuture<PutResult> put(String key, String value) {
        return put(Put.of(key, value));
    }

    public CompletableFuture<PutResult> put(Bytes key, Bytes value) {
        return put(Put.of(key, value));
    }

    public CompletableFuture<PutResult> put(Put request) {
        return dispatcher.dispatch(send(request));
    }

    public CompletableFuture<DeleteResult> delete(String key) {
        return delete(Delete.key(key));
    }

    public CompletableFuture<DeleteResult> delete(Bytes key) {
        return delete(Delete.key(key));
    }

    public CompletableFuture<DeleteResult> delete(Delete request) {
        return dispatcher.dispatch(send(request));
    }

    public CompletableFuture<TxnResult> commit(Txn request) {
        return dispatcher.dispatch(send(request));
    }

    /**
     * Compacts the store by deleting the history before the given revision. The state at that revision remains
     * readable.
     */
    public CompletableFuture<Void> compact(long revision) {
        return dispatcher.dispatch(sendCompaction(revision));
    }

    CompletableFuture<GetResult> send(Get request) {
        return Futures.map(rpc.range(namespace.addPrefix(request.request()), timeout), decoder::get);
    }

    CompletableFuture<PutResult> send(Put request) {
        return Futures.map(rpc.put(namespace.addPrefix(request.request()), timeout), decoder::put);
    }

    /** Like {@link #delete(Delete)}, but completes on the network thread. */
    CompletableFuture<DeleteResult> send(Delete request) {
        return Futures.map(rpc.delete(namespace.addPrefix(request.request()), timeout), decoder::delete);
    }

    /**
     * Like {@link #commit}, but completes on the network thread, where nothing may block. That saves a thread switch.
     */
    CompletableFuture<TxnResult> send(Txn request) {
        return Futures.map(rpc.txn(namespace.addPrefix(request.request()), timeout), decoder::txn);
    }

    CompletableFuture<Void> sendCompaction(long revision) {
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(revision).build();
        return Futures.map(rpc.compact(request, timeout), done -> null);
    }

    List<Endpoint> endpoints() {
        return rpc.endpoints();
    }

    @Override
    public String toString() {
        return "AsyncKv" + endpoints();
    }
}
