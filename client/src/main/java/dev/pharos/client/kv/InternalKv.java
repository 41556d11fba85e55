package dev.pharos.client.kv;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Namespace;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.wire.Internal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalKv {
    private InternalKv() {}

    public static AsyncKv newAsyncKv(KvRpc rpc, Namespace namespace, Duration timeout, CallbackDispatcher dispatcher) {
        return new AsyncKv(rpc, namespace, timeout, dispatcher);
    }

    public static CompletableFuture<DeleteResult> send(AsyncKv kv, Delete request) {
        return kv.send(request);
    }

    public static CompletableFuture<TxnResult> send(AsyncKv kv, Txn request) {
        return kv.send(request);
    }

    public static Kv newKv(AsyncKv async) {
        return new Kv(async);
    }
}
