package dev.pharos.client.watch;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.model.CallFailedException;
import java.util.Optional;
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
     * Returns a future that completes when the watch is established. All changes after the resulting revision will be
     * delivered, even if connections break. With {@link WatchOptions#withInitialState}, the future completes after the
     * listener has received the initial state.
     */
    public CompletableFuture<Long> ready() {
        return ready.copy();
    }

    /**
     * Returns a future that completes when the listener has received all events that happened before this call. The
     * events delivered by then produce the state at the resulting revision or at a later revision. If the listener
     * keeps a local copy and applies each batch atomically, a read from the copy is then as current as a linearizable
     * read.
     *
     * <p>This method asks the servers for the newest of the watched keys, which costs the servers as much as reading
     * all watched keys. The future fails if the servers do not respond. The method does not use progress notifications,
     * because some servers send them too early. Do not wait for the future inside the listener.
     */
    public CompletableFuture<Long> syncAsync() {
        return dispatcher.dispatch(session.awaitCaughtUp());
    }

    /**
     * Returns when a member last confirmed by itself that the listener has all events, by {@link System#nanoTime}.
     * Pharos confirms every few seconds, and etcd never does. After an overdue confirmation, later confirmations count
     * only once {@link #syncAsync} has succeeded.
     */
    OptionalLong confirmedAt() {
        return session.confirmedAt();
    }

    /**
     * Runs an action, which must not block, once a member has created the watch. That may be later than {@link #ready}.
     * Only from then on does {@link WatchListener#onResumed} report reconnects.
     */
    void whenCreated(Runnable action) {
        session.whenCreated(action);
    }

    /** Returns the reason while the servers reject the watch. It continues without a gap when they accept it again. */
    public Optional<CallFailedException> rejection() {
        return session.rejection();
    }

    @Override
    public String toString() {
        return "Watcher[" + session.options().keys() + "]";
    }

    /**
     * Stops the watch. A call to the listener that is already running may still finish, but no further call starts.
     * This method is idempotent.
     */
    @Override
    public void close() {
        session.close();
    }
}
