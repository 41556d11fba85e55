package dev.pharos.client.watch;

import dev.pharos.client.internal.watch.ResumingWatchStream;
import dev.pharos.client.internal.watch.SelectiveListener;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchOptions.Option;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import io.grpc.Status;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the events of one watch to its listener, in order and without gaps, and resynchronises after a compaction.
 * The package page shows the states.
 *
 * <p>All steps run one after the other on callback threads and own the fields. Each step calls the listener last, since
 * it may block or throw.
 */
// The ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
final class WatchSession {
    private static final long RETRY_MILLIS = 100;
    private static final int JITTER_MILLIS = 100;
    private static final long QUOTA_RETRY_MILLIS = 2000;

    /** The first revision, at which a store is empty. */
    private static final long FIRST_REVISION = 1;

    private final WatchOptions options;
    private final WatchListener listener;
    private final WatchClient client;
    private final WatchStartPolicy startPolicy;
    private final Executor executor;
    private final KnownKeys known;
    private final CatchUpRequests catchUpRequests = new CatchUpRequests();
    private final CatchUpBuffer buffer = new CatchUpBuffer();
    private final CompletableFuture<Long> ready = new CompletableFuture<>();
    private final CompletableFuture<Boolean> created = new CompletableFuture<>();

    /** All events up to this revision have been delivered; -1 before the start. */
    private long deliveredRevision = -1;

    /** Of the stream on which the watch was last created. */
    private int streamGeneration;

    private boolean isOverQuota;

    /** The open watch, or the last one. */
    private volatile BufferedWatch watch = new BufferedWatch(this, ClusterEpoch.UNKNOWN);

    private volatile @Nullable CompletableFuture<?> pendingRead;
    private volatile boolean isEnded;

    private volatile OptionalLong confirmedAt = OptionalLong.empty();

    /** When the listener was last known to be current, or when the watch started. By {@link System#nanoTime}. */
    private final AtomicLong currentAt = new AtomicLong(System.nanoTime());

    WatchSession(WatchOptions options, WatchListener listener, WatchClient client, WatchStartPolicy startPolicy) {
        this.options = options;
        this.listener = listener;
        this.client = client;
        this.startPolicy = startPolicy;
        this.executor = client.dispatcher().serialExecutor();
        this.known = new KnownKeys(!options.has(Option.FAIL_ON_COMPACTION) && !(listener instanceof SelectiveListener));
    }

    WatchOptions options() {
        return options;
    }

    CompletableFuture<Long> ready() {
        return ready.copy();
    }

    void execute(Runnable step) {
        executor.execute(() -> {
            if (!isEnded) {
                step.run();
            }
        });
    }

    void start() {
        if (options.has(Option.INITIAL_STATE)) {
            deliverSnapshot();
        } else if (options.startRevision() == 0) {
            read(readKeys(0), this::startAfter, failure -> retry(failure, this::start));
        } else {
            read(
                    readKeys(Math.max(FIRST_REVISION, options.startRevision() - 1)),
                    this::startAfter,
                    this::onStartFailed);
        }
    }

    /**
     * Reads what is needed to resynchronise later: the keys without values, or only their number if that won't happen.
     */
    private CompletableFuture<GetResult> readKeys(long revision) {
        return options.has(Option.FAIL_ON_COMPACTION)
                ? client.reader().count(options.keys(), revision)
                : client.reader().read(allKeys().keysOnly().atRevision(revision));
    }

    private Get allKeys() {
        return Get.range(options.keys());
    }

    private void startAfter(GetResult state) {
        openWatch(state);
        ready.complete(deliveredRevision);
    }

    private void onStartFailed(CallFailedException failure) {
        if (!failure.is(EtcdError.COMPACTED) && !failure.is(EtcdError.FUTURE_REVISION)) {
            retry(failure, this::start);
        } else if (options.has(Option.FAIL_ON_COMPACTION)) {
            end(failure);
        } else {
            deliverSnapshot();
        }
    }

    private void deliverSnapshot() {
        CompletableFuture<GetResult> state;
        if (listener instanceof SelectiveListener selective) {
            selective.onLoadStarted();
            state = client.reader().stream(allKeys(), selective::onLoaded);
        } else {
            state = client.reader().read(allKeys());
        }
        read(state, this::deliverSnapshot, failure -> retry(failure, this::deliverSnapshot));
    }

    private void deliverSnapshot(GetResult state) {
        openWatch(state);
        executor.execute(() -> ready.complete(state.revision()));
        deliver(Origin.SNAPSHOT, WatchEvent.puts(state.keyValues()));
    }

    /** Watches from a state that the listener knows, or will know at the end of this step. */
    private void openWatch(GetResult state) {
        known.replace(state);
        deliveredRevision = state.revision();
        openWatch(ClusterEpoch.UNKNOWN);
    }

    /** Watches from the last delivered revision. Closes the previous watch first. */
    void openWatch() {
        openWatch(watch.epoch());
    }

    private void openWatch(ClusterEpoch epoch) {
        watch.close();
        buffer.clear();
        BufferedWatch next = new BufferedWatch(this, epoch);
        watch = next;
        if (!isEnded) {
            next.open(client.createRequest(options, deliveredRevision + 1));
        }
    }

    void onNotification(WatchNotification notification) {
        if (!notification.isEnd()) {
            onNotification(notification.response().orElseThrow());
            return;
        }
        watch.close();
        CallFailedException failure = notification.reason();
        if (failure.description().startsWith(ErrorExplanation.QUOTA_EXCEEDED)) {
            onQuotaExceeded(failure);
        } else if (notification.isCompacted() || failure.code() == Status.Code.RESOURCE_EXHAUSTED) {
            onEventsLost(failure);
        } else {
            retry(failure, this::openWatch);
        }
    }

    /**
     * A confirmation carries no time, so it counts from its arrival. One that is overdue may have waited in a buffer
     * for any length of time. It is ignored, and so are those behind it, until {@link #awaitCaughtUp} has succeeded.
     */
    void onConfirmed(WatchNotification progress, long arrival) {
        onNotification(progress);
        if (arrival - currentAt.get() <= CallHeaders.MAX_CONFIRMATION_GAP.toNanos()) {
            currentAt.accumulateAndGet(arrival, Math::max);
            confirmedAt = OptionalLong.of(arrival);
        }
    }

    ResumingWatchStream stream() {
        return client.stream();
    }

    /** A watch that was closed and opened again may be on another stream, too. */
    void onCreated(int generation, boolean isServerBehind) {
        if (isServerBehind) {
            checkRevision();
        }
        boolean isResumed = !created.complete(true) && generation != streamGeneration;
        streamGeneration = generation;
        isOverQuota = false;
        if (isResumed) {
            listener.onResumed();
        }
    }

    void whenCreated(Runnable action) {
        created.thenRun(action);
    }

    OptionalLong confirmedAt() {
        return confirmedAt;
    }

    private void onNotification(WatchResponse response) {
        List<WatchEvent> events = response.getEventsList().stream()
                .map(event -> WatchEvent.of(event, client.namespace()))
                .toList();
        long revision = events.isEmpty()
                ? response.getHeader().getRevision()
                : events.get(events.size() - 1).keyValue().modRevision();
        if (!buffer.hold(events, revision)) {
            List<WatchEvent> released = buffer.drain();
            released.forEach(known::apply);
            deliveredRevision = Math.max(deliveredRevision, revision);
            deliver(Origin.EVENTS, released);
        }
    }

    /** Called if the next events were compacted or are too large. */
    private void onEventsLost(CallFailedException failure) {
        if (options.has(Option.FAIL_ON_COMPACTION)) {
            end(failure);
        } else if (listener instanceof SelectiveListener) {
            deliverSnapshot();
        } else {
            resync();
        }
    }

    /** The watch was resumed on a server with a lower revision: the server lags behind, or history was lost. */
    private void checkRevision() {
        BufferedWatch suspectWatch = watch;
        long previous = deliveredRevision;
        Consumer<GetResult> decide = current -> {
            if (current.revision() < previous && !suspectWatch.isClosed()) {
                suspectWatch.close();
                onEventsLost(CallFailedException.of(EtcdError.FUTURE_REVISION.toStatus(), Outcome.NOT_APPLIED));
            }
        };
        read(client.reader().count(options.keys(), 0), decide, failure -> retry(failure, this::checkRevision));
    }

    /**
     * The watch was resumed on a server with another epoch: a restored cluster, or a partitioned member with old data.
     */
    void checkClusterEpoch() {
        watch.close();
        ClusterEpoch previous = watch.epoch();
        Consumer<ClusterEpoch> decide = current -> {
            if (current.continues(previous)) {
                retryLater(this::openWatch);
            } else {
                onClusterReplaced();
            }
        };
        read(client.reader().clusterEpoch(options.keys()), decide, failure -> retry(failure, this::checkClusterEpoch));
    }

    /** The revisions may continue without a gap and still belong to another history. */
    private void onClusterReplaced() {
        if (options.has(Option.FAIL_ON_COMPACTION)) {
            end(CallFailedException.of(EtcdError.CLUSTER_ID_MISMATCH.toStatus(), Outcome.NOT_APPLIED));
        } else {
            deliverSnapshot();
        }
    }

    private void resync() {
        read(readKeys(0), this::resync, failure -> retry(failure, this::resync));
    }

    private void resync(GetResult current) {
        OptionalLong oldestChange = known.oldestChange(current);
        if (current.revision() < deliveredRevision) {
            deliverSnapshot();
        } else if (oldestChange.isEmpty()) {
            deliverDifference(current, List.of());
        } else {
            Get written = allKeys().modifiedBetween(oldestChange.getAsLong(), 0).atRevision(current.revision());
            read(
                    client.reader().read(written),
                    result -> deliverDifference(current, result.keyValues()),
                    failure -> retry(failure, this::resync));
        }
    }

    private void deliverDifference(GetResult current, List<KeyValue> written) {
        List<WatchEvent> events = known.difference(current, written);
        openWatch(current);
        deliver(Origin.RESYNC, events);
    }

    private void deliver(Origin origin, List<WatchEvent> events) {
        if (!catchUpRequests.isEmpty()) {
            execute(this::completeCatchUps);
        }
        List<WatchEvent> selected = events.stream()
                .filter(watchEvent -> !options.has(watchEvent.isPut() ? Option.ONLY_DELETES : Option.ONLY_PUTS))
                .toList();
        if (selected.isEmpty() && origin != Origin.SNAPSHOT) {
            listener.onProgress(deliveredRevision);
        } else {
            listener.onEvents(new WatchBatch(origin, deliveredRevision, selected));
        }
    }

    CompletableFuture<Long> awaitCaughtUp() {
        long requestedAt = System.nanoTime();
        CompletableFuture<Long> answer = new CompletableFuture<>();
        answer.thenRun(() -> currentAt.accumulateAndGet(requestedAt, Math::max));
        client.reader().newest(options.keys()).whenComplete((newest, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(failure);
                return;
            }
            catchUpRequests.add(newest, answer);
            execute(this::completeCatchUps);
            if (isEnded) {
                catchUpRequests.failAll(new CancellationException());
            }
        });
        return answer;
    }

    private void completeCatchUps() {
        buffer.holdUntil(catchUpRequests.completeReached(deliveredRevision, known.count()));
    }

    private <T> void read(CompletableFuture<T> answer, Consumer<T> onSuccess, Consumer<CallFailedException> onFailure) {
        pendingRead = answer;
        answer.whenComplete((result, cause) -> execute(() -> {
            if (cause == null) {
                onSuccess.accept(result);
            } else {
                onFailure.accept(RangeSnapshotReader.failure(cause));
            }
        }));
    }

    /** A watch that a program relies on waits for room: after a reconnect, its own former self may have taken that. */
    private void onQuotaExceeded(CallFailedException failure) {
        if (!isOverQuota) {
            isOverQuota = true;
            System.getLogger(WatchSession.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "the watch of {0} is refused: {1}",
                            options.keys(),
                            failure.description());
        }
        if (startPolicy == WatchStartPolicy.ONE_CALL && !created.isDone()) {
            end(failure);
        } else {
            CompletableFuture.delayedExecutor(QUOTA_RETRY_MILLIS, TimeUnit.MILLISECONDS, this::execute)
                    .execute(this::openWatch);
        }
    }

    private void retry(CallFailedException failure, Runnable step) {
        boolean mayRetry = startPolicy == WatchStartPolicy.ENDLESS || ready.isDone();
        // If a page was compacted while reading, start again at the current revision.
        boolean isRetryable = failure.isTransient() || failure.is(EtcdError.COMPACTED);
        if (!mayRetry || !isRetryable) {
            end(failure);
        } else {
            retryLater(step);
        }
    }

    private void retryLater(Runnable step) {
        long delayMillis = RETRY_MILLIS + ThreadLocalRandom.current().nextInt(JITTER_MILLIS);
        CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, this::execute)
                .execute(step);
    }

    void end(CallFailedException failure) {
        finish(failure);
        listener.onEnd(failure);
    }

    void close() {
        finish(new CancellationException("the watch was closed"));
    }

    private void finish(Throwable reason) {
        isEnded = true;
        client.remove(this);
        watch.close();
        CompletableFuture<?> lastRead = pendingRead;
        if (lastRead != null) {
            lastRead.cancel(false);
        }
        ready.completeExceptionally(reason);
        catchUpRequests.failAll(reason);
    }
}
