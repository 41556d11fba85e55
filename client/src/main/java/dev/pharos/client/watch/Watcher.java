package dev.pharos.client.watch;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.wire.Internal;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The handle of a watch. Thread-safe. Futures complete on callback threads. */
public final class Watcher implements AutoCloseable {
    private final WatchSession session;
    private final CallbackDispatcher dispatcher;
    private final CompletableFuture<Long> ready;

    Watcher(WatchSession session, CallbackDispatcher dispatcher) {
        this.session = session;
        this.dispatcher = dispatcher;
        this.ready = dispatcher.dispatch(session.ready());
    }

    /**
     * Completes when the watch is established. All changes after the returned revision will be delivered, even if
     * connections break. With {@link WatchOptions#withInitialState}, it completes after the listener has got that
     * state.
     */
    public CompletableFuture<Long> ready() {
        return ready.copy();
    }

    /**
     * Completes when the listener has got all events that happened before this call. The events delivered until then
     * lead to the state at the returned revision or a later one. If a listener keeps a copy and applies each batch
     * atomically, a read from the copy is then as current as a linearizable read.
     *
     * <p>The call asks the servers for the newest of the keys, which costs them as much as reading all keys. It fails
     * if they don't answer. It doesn't use progress notifications, which some servers send too early. Don't wait for it
     * in the listener itself.
     */
    public CompletableFuture<Long> syncAsync() {
        return dispatcher.dispatch(session.awaitCaughtUp());
    }

    /**
     * Returns when a member last confirmed by itself that the listener has all events, by {@link System#nanoTime}.
     * Pharos does that every few seconds, and etcd never. After an overdue confirmation, further ones count only once
     * {@link #syncAsync} has succeeded.
     *
     * @hidden
     */
    @Internal
    public OptionalLong confirmedAt() {
        return session.confirmedAt();
    }

    /**
     * Runs an action, which must not block, once a member has the watch. That may be later than {@link #ready}. Only
     * from then on does {@link WatchListener#onResumed} report reconnects.
     *
     * @hidden
     */
    @Internal
    public void whenCreated(Runnable action) {
        session.whenCreated(action);
    }

    @Override
    public String toString() {
        return "Watcher[" + session.options().keys() + "]";
    }

    /** Ends the watch. Only a call to the listener that is already running may still finish. Idempotent. */
    @Override
    public void close() {
        session.close();
    }
}
