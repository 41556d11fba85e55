package dev.pharos.client.internal.watch;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchCancelRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchProgressRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes watches on one stream to a member that has a leader. When the stream breaks, it opens another one and
 * resumes each watch after the last delivered revision, so that no event is lost or duplicated. A watch ends if its
 * next revision has been compacted by then.
 *
 * <pre>
 *   waiting --create request--&gt; unconfirmed --created--&gt; live --canceled, compacted, rejected--&gt; ended
 *     ^                              |                     |
 *     +---- stream broke: resume after the last revision --+
 * </pre>
 *
 * <p>The server assigns the id of a watch, so only their order tells which create request a response belongs to. A
 * watch that is cancelled while it is unconfirmed therefore keeps its place until its response has arrived.
 *
 * <p>Thread-safe. The fields belong to the event loop, which also delivers the notifications.
 */
public final class ResumingWatchStream implements AutoCloseable {
    /** The number of responses that are requested in advance. */
    private static final int PREFETCH = 16;

    /** Servers limit the number of watches that are being created. */
    private static final int MAX_UNCONFIRMED = 500;

    private static final long RETRY_MILLIS = 100;
    private static final int JITTER_MILLIS = 50;
    private static final Duration PERMISSION_CHECK_TIMEOUT = Duration.ofSeconds(5);

    /** The watch id in the response to a progress request. */
    static final long ALL_WATCHES = -1;

    private final ClusterChannel channel;
    private final Executor eventLoop;
    private final Metadata headers = new Metadata();

    private final Set<StreamWatch> waiting = new LinkedHashSet<>();
    private final Queue<StreamWatch> unconfirmed = new ArrayDeque<>();
    private final Map<Long, StreamWatch> live = new HashMap<>();
    private @Nullable RequestStream<WatchRequest> stream;

    /** Increases with each stream, so that late responses of an old one are ignored. */
    private int generation;

    private boolean isPaused;

    /** Responses that were not requested because the stream is paused. */
    private int withheldRequests;

    private boolean isClosed;

    /** @param wantsConfirmations see {@link CallHeaders#CONFIRMATIONS} */
    public ResumingWatchStream(ClusterChannel channel, boolean wantsConfirmations) {
        if (wantsConfirmations) {
            headers.put(CallHeaders.CONFIRMATIONS, "true");
        }
        this.channel = channel;
        this.eventLoop = channel.eventLoop();
    }

    /**
     * Starts a watch at the request's start revision, or with the next change if that is 0.
     *
     * @param listener called on the event loop, so it must not block; each creation on a server comes first
     * @param maxRevisionBytes the memory for the fragments of one revision
     */
    public StreamWatch open(WatchCreateRequest request, Consumer<WatchNotification> listener, long maxRevisionBytes) {
        StreamWatch watch = new StreamWatch(this, request, listener, maxRevisionBytes);
        runOnEventLoop(() -> enqueue(watch));
        return watch;
    }

    /**
     * Requests a progress notification for each watch. Don't rely on it: old servers send it too early (etcd 15220).
     */
    void requestProgress() {
        WatchRequest request = WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build();
        runOnEventLoop(() -> send(request));
    }

    /** Requests no more responses. Those already requested may still arrive. Call it on the event loop. */
    void pause() {
        isPaused = true;
    }

    void resume() {
        runOnEventLoop(() -> {
            isPaused = false;
            requestResponses(withheldRequests);
            withheldRequests = 0;
        });
    }

    void cancel(StreamWatch watch) {
        runOnEventLoop(() -> {
            watch.end();
            waiting.remove(watch);
            if (live.remove(watch.id(), watch)) {
                sendCancellation(watch.id());
            }
        });
    }

    private void runOnEventLoop(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException clientClosed) {
            // The client is closed, and so is the stream.
        }
    }

    private void retryLater(Runnable task) {
        long delayMillis = RETRY_MILLIS + ThreadLocalRandom.current().nextInt(JITTER_MILLIS);
        CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, this::runOnEventLoop)
                .execute(task);
    }

    private void enqueue(StreamWatch watch) {
        if (!watch.isEnded()) {
            waiting.add(watch);
            connect();
        }
    }

    private void connect() {
        if (isClosed || waiting.isEmpty()) {
            return;
        }
        if (stream == null) {
            stream = channel.open(
                    WatchGrpc.getWatchMethod(), new WatchResponseListener(), LeaderRequirement.REQUIRED, headers);
            withheldRequests = 0;
            requestResponses(PREFETCH);
        }
        sendCreateRequests();
    }

    private void sendCreateRequests() {
        while (!waiting.isEmpty() && unconfirmed.size() < MAX_UNCONFIRMED) {
            StreamWatch watch = waiting.iterator().next();
            waiting.remove(watch);
            unconfirmed.add(watch);
            send(WatchRequest.newBuilder()
                    .setCreateRequest(watch.resumeRequest())
                    .build());
        }
    }

    private void send(WatchRequest request) {
        if (stream != null) {
            stream.send(request);
        }
    }

    private void sendCancellation(long id) {
        send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
    }

    private void requestResponses(int responses) {
        if (stream != null && responses > 0) {
            stream.request(responses);
        }
    }

    private void onResponse(WatchResponse response) {
        if (response.getCreated()) {
            Optional.ofNullable(unconfirmed.poll()).ifPresent(watch -> onCreateResponse(watch, response));
            sendCreateRequests();
        } else if (response.getWatchId() == ALL_WATCHES && !response.getCanceled()) {
            live.values().forEach(watch -> watch.deliver(response));
        } else {
            Optional.ofNullable(live.get(response.getWatchId())).ifPresent(watch -> onResponse(watch, response));
        }
        if (isPaused) {
            withheldRequests++;
        } else {
            requestResponses(1);
        }
    }

    private void onCreateResponse(StreamWatch watch, WatchResponse response) {
        if (response.getCanceled()) {
            onRejected(watch, response);
        } else if (watch.isEnded()) {
            sendCancellation(response.getWatchId());
        } else {
            watch.onCreated(response);
            live.put(watch.id(), watch);
        }
    }

    private void onResponse(StreamWatch watch, WatchResponse response) {
        if (response.getCanceled()) {
            live.remove(watch.id(), watch);
            watch.deliver(response);
        } else {
            watch.onResponse(response);
        }
    }

    /**
     * A stream keeps the auth token it was opened with, and etcd 3.4 reports an expired token as a missing permission.
     * A read of the same keys tells the difference, and renews the token if possible.
     */
    private void onRejected(StreamWatch watch, WatchResponse rejection) {
        CallFailedException reason = WatchNotification.of(watch, rejection).reason();
        if (!reason.is(EtcdError.PERMISSION_DENIED) && !isAboutToken(reason)) {
            watch.deliver(rejection);
            return;
        }
        int rejectedGeneration = generation;
        whenDone(
                channel.call(RpcRequest.of(KVGrpc.getRangeMethod(), watch.countRequest(), PERMISSION_CHECK_TIMEOUT)),
                (found, thrown) -> runOnEventLoop(() -> {
                    if (thrown instanceof CallFailedException failure && !isTransient(failure)) {
                        watch.deliverRejection(
                                rejection,
                                CallFailedException.of(reason.status(), Outcome.NOT_APPLIED, failure.explanation()));
                        return;
                    }
                    if (thrown == null && generation == rejectedGeneration) {
                        reset();
                    }
                    retryLater(() -> enqueue(watch));
                }));
    }

    private static boolean isAboutToken(CallFailedException failure) {
        return failure.error().filter(EtcdError::requiresNewToken).isPresent();
    }

    /**
     * Whether a retry may succeed. A timeout here is that of a login. gRPC reports a failure in this process, such as a
     * lack of memory, as {@code UNKNOWN} with a cause; a status from a server never has a cause.
     */
    private static boolean isTransient(CallFailedException failure) {
        boolean isLocal = failure.code() == Status.Code.UNKNOWN && failure.getCause() != null;
        return isLocal
                || failure.isTimeout()
                || failure.is(EtcdError.TOO_MANY_REQUESTS)
                || RetryPolicy.STREAM.retries(failure.status());
    }

    /** Returns a number that differs for each stream. Only for the consumers of notifications, on the event loop. */
    public int generation() {
        return generation;
    }

    /** Closes the stream; all watches are requested again on the next one, the live ones first. */
    private void reset() {
        RequestStream<WatchRequest> previous = stream;
        stream = null;
        generation++;
        List<StreamWatch> all = new ArrayList<>(live.values());
        all.addAll(unconfirmed);
        all.addAll(removeWaiting());
        live.clear();
        unconfirmed.clear();
        all.stream().filter(watch -> !watch.isEnded()).forEach(waiting::add);
        if (previous != null) {
            previous.close();
        }
    }

    private List<StreamWatch> removeWaiting() {
        List<StreamWatch> removed = List.copyOf(waiting);
        waiting.clear();
        return removed;
    }

    private void onStreamEnded(Optional<CallFailedException> failure) {
        reset();
        CallFailedException reason = failure.orElseGet(
                () -> CallFailedException.of(Status.UNAVAILABLE.withDescription("the stream ended"), Outcome.UNKNOWN));
        if (isTransient(reason) || isAboutToken(reason)) {
            retryLater(this::connect);
        } else {
            removeWaiting().forEach(watch -> watch.deliver(reason));
        }
    }

    /** Closes the stream; nothing more is delivered. */
    @Override
    public void close() {
        runOnEventLoop(() -> {
            isClosed = true;
            reset();
        });
    }

    /** Passes responses to the event loop, and drops those of old streams. */
    private final class WatchResponseListener implements StreamListener<WatchResponse> {
        private final int ownGeneration = generation;

        @Override
        public void onMessage(WatchResponse message) {
            runOnEventLoop(() -> {
                if (ownGeneration == generation) {
                    onResponse(message);
                }
            });
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            runOnEventLoop(() -> {
                if (ownGeneration == generation) {
                    onStreamEnded(failure);
                }
            });
        }
    }
}
