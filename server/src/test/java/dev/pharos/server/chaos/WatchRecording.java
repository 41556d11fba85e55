package dev.pharos.server.chaos;

import dev.pharos.kvstore.watch.WatchValidator.Watched;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchProgressRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A recording of everything that one watch receives. Guarded by its own lock. */
final class WatchRecording implements StreamObserver<WatchResponse> {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long ASK_AGAIN_MILLIS = 100;
    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    private final WatchCreateRequest request;
    private final StreamObserver<WatchRequest> questions;
    private final List<WatchResponse> responses = new ArrayList<>();
    private final List<Long> heardNanos = new ArrayList<>();

    /** All events up to this revision have arrived. A fragmented response counts after its last fragment. */
    private long reached;

    private boolean isEnded;

    private WatchRecording(PlainGrpcConnection connection, WatchCreateRequest request) {
        this.request = request;
        this.questions = connection.watch().watch(this);
        questions.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    static WatchRecording record(PlainGrpcConnection connection, WatchCreateRequest request) {
        return new WatchRecording(connection, request);
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
        responses.add(response);
        heardNanos.add(System.nanoTime());
        if (response.getEventsCount() > 0 && !response.getFragment()) {
            Event last = response.getEvents(response.getEventsCount() - 1);
            reached = Math.max(reached, last.getKv().getModRevision());
        } else if (response.getCreated()) {
            long start = request.getStartRevision();
            reached = (start == 0 ? response.getHeader().getRevision() + 1 : start) - 1;
        } else if (response.getEventsCount() == 0 && !response.getCanceled()) {
            reached = Math.max(reached, response.getHeader().getRevision());
        }
        notifyAll();
    }

    @Override
    public synchronized void onError(Throwable cause) {
        isEnded = true;
        notifyAll();
    }

    @Override
    public synchronized void onCompleted() {
        isEnded = true;
        notifyAll();
    }

    /** Waits until all events up to a revision have arrived, or the watch has ended. */
    synchronized WatchRecording await(long revision) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (reached < revision && !isEnded && !isCanceled()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("a watch from " + request.getStartRevision() + " stays at " + reached + " of "
                        + revision + " after " + responses.size() + " answers");
            }
            ask();
            try {
                wait(ASK_AGAIN_MILLIS);
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
                throw new AssertionError(interruption);
            }
        }
        return this;
    }

    private void ask() {
        if (!responses.isEmpty()) {
            questions.onNext(PROGRESS);
        }
    }

    synchronized boolean isCanceled() {
        return !responses.isEmpty() && responses.get(responses.size() - 1).getCanceled();
    }

    /** Waits until the stream has ended. */
    synchronized void awaitEnd() {
        await(Long.MAX_VALUE);
    }

    synchronized boolean isEnded() {
        return isEnded;
    }

    /** Returns whether the server has responded to the request for the watch. */
    synchronized boolean isCreated() {
        return !responses.isEmpty();
    }

    /** Returns a request for a watch that continues where this one stopped. */
    synchronized WatchCreateRequest resumed() {
        return isCreated() ? request.toBuilder().setStartRevision(reached + 1).build() : request;
    }

    /** A copy of the recording, which contains all events up to a revision. */
    record Taken(Watched watched, long reached) {}

    /** Returns a copy of the recording, without the fragments of a response that the end of the server cut off. */
    synchronized Taken taken() {
        int end = responses.size();
        while (isEnded && end > 0 && responses.get(end - 1).getFragment()) {
            end--;
        }
        return new Taken(new Watched(request, List.copyOf(responses.subList(0, end))), reached);
    }

    synchronized List<Event> events() {
        return responses.stream()
                .flatMap(response -> response.getEventsList().stream())
                .toList();
    }

    /** Returns all events with their arrival times. */
    synchronized Stream<Heard> heard() {
        List<Heard> all = new ArrayList<>();
        for (int i = 0; i < responses.size(); i++) {
            for (Event event : responses.get(i).getEventsList()) {
                all.add(new Heard(event, heardNanos.get(i)));
            }
        }
        return all.stream();
    }

    record Heard(Event event, long nanos) {}

    void close() {
        questions.onError(io.grpc.Status.CANCELLED.asRuntimeException());
    }
}
