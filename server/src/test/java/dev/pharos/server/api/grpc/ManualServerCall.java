package dev.pharos.server.api.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A server call whose client is the test: it controls how many responses the client accepts, and records them. */
final class ManualServerCall<T> extends ServerCallStreamObserver<T> {
    private final List<T> sent = new ArrayList<>();
    private boolean ready;
    private boolean cancelled;
    private boolean completed;
    private int requested;
    private @Nullable Throwable failure;
    private Runnable onReady = () -> {};
    private Runnable onCancel = () -> {};

    /** How many more responses the client accepts. */
    private int capacity;

    synchronized List<T> sent() {
        return List.copyOf(sent);
    }

    synchronized int requested() {
        return requested;
    }

    synchronized boolean isCompleted() {
        return completed;
    }

    synchronized @Nullable Throwable failure() {
        return failure;
    }

    synchronized boolean isClosed() {
        return completed || failure != null;
    }

    void grantCapacity(int responses) {
        synchronized (this) {
            capacity += responses;
            ready = capacity > 0;
        }
        onReady.run();
    }

    void cancel() {
        synchronized (this) {
            cancelled = true;
        }
        onCancel.run();
    }

    @Override
    public synchronized boolean isReady() {
        return ready;
    }

    @Override
    public synchronized boolean isCancelled() {
        return cancelled;
    }

    @Override
    public synchronized void onNext(T response) {
        if (completed || failure != null) {
            throw new IllegalStateException("the call is closed");
        }
        sent.add(response);
        capacity--;
        ready = capacity > 0;
    }

    @Override
    public synchronized void onError(Throwable error) {
        if (completed || failure != null) {
            throw new IllegalStateException("the call is closed");
        }
        failure = error;
    }

    @Override
    public synchronized void onCompleted() {
        if (completed || failure != null) {
            throw new IllegalStateException("the call is closed");
        }
        completed = true;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public synchronized void request(int count) {
        requested += count;
    }

    @Override
    public void disableAutoRequest() {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void setCompression(String compression) {}
}
