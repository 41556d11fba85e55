package dev.pharos.server;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Records the messages and the final status of a gRPC stream. Thread-safe. */
public final class RecordingStreamObserver<T> implements StreamObserver<T> {
    private static final long TIMEOUT_SECONDS = 60;

    private final LinkedBlockingQueue<T> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    @Override
    public void onNext(T message) {
        received.add(message);
    }

    @Override
    public void onError(Throwable failure) {
        end.complete(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        end.complete(Status.OK);
    }

    public T next() throws InterruptedException {
        T message = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (message == null) {
            throw new AssertionError(
                    "no message arrived in time" + (end.isDone() ? "; the stream has ended with " + end.join() : ""));
        }
        return message;
    }

    public List<T> unread() {
        return List.copyOf(received);
    }

    public boolean isDone() {
        return end.isDone();
    }

    /** Waits for the end of the stream and returns its status. */
    public String end() throws Exception {
        Status status = end.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return status.getCode() + " " + status.getDescription();
    }
}
