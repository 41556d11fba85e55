package dev.pharos.client.watch;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.watch.SelectiveListener;
import dev.pharos.client.internal.watch.StreamWatch;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchClient.WatchStartPolicy;
import dev.pharos.client.watch.WatchOptions.Option;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.value.Bytes;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the events of one watch to its listener, in order and without gaps, and resynchronises after a compaction.
 *
 * <pre>
 *   read snapshot --&gt; watch --next events compacted--&gt; read current keys, deliver difference --&gt; watch
 *        ^              |
 *        |              +-- buffer full --&gt; cancelled until the listener has caught up --&gt; watch
 *        |              |
 *        +--------------+ another history: a backup was restored
 * </pre>
 *
 * <p>The listener always knows the state at {@link #deliveredRevision}, and {@link KnownKeys} summarises that state. So
 * the watch on the servers can be dropped at any time and opened again from there, and a slow listener never holds up
 * the stream that all watches share. If the events in between are gone, a read and the known keys yield the difference.
 *
 * <p>All steps run one after the other on callback threads and own the fields. Each step calls the listener last, since
 * it may block or throw.
 */
final class WatchSession {
    private static final long RETRY_MILLIS = 100;
    private static final int JITTER_MILLIS = 100;

    /** The first revision, at which a store is empty. */
    private static final long FIRST_REVISION = 1;

    private final WatchOptions options;
    private final WatchListener listener;
    private final WatchClient client;
    private final WatchStartPolicy startPolicy;
    private final Executor executor;
    private final KnownKeys known;
    private final BackgroundTasks.Task task;
    private final Queue<PendingCatchUp> catchUps = new ConcurrentLinkedQueue<>();
    private final CatchUpBuffer buffer = new CatchUpBuffer();
    private final CompletableFuture<Long> ready = new CompletableFuture<>();
    private final CompletableFuture<Boolean> created = new CompletableFuture<>();

    /** All events up to this revision have been delivered; -1 before the start. */
    private long deliveredRevision = -1;

    /** The generation of the stream on which the watch was last created. */
    private int streamGeneration;

    /** The open watch, or the last one. */
    private volatile BufferedWatch watch = new BufferedWatch(ClusterEpoch.UNKNOWN);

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
        this.task = client.background.newTask(() -> "the watch on " + options.keys());
        this.executor = client.dispatcher.serialExecutor();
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
     * Reads what is needed to resynchronise later: the keys without values, or only their number if the watch never
     * resynchronises.
     */
    private CompletableFuture<GetResult> readKeys(long revision) {
        return options.has(Option.FAIL_ON_COMPACTION)
                ? client.reader.count(options.keys(), revision)
                : client.reader.read(allKeys().keysOnly().atRevision(revision));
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
            state = client.reader.stream(allKeys(), selective::onLoaded);
        } else {
            state = client.reader.read(allKeys());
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
        task.succeeded();
        known.replace(state);
        deliveredRevision = state.revision();
        openWatch(ClusterEpoch.UNKNOWN);
    }

    /** Watches from the last delivered revision. Closes the previous watch first. */
    private void openWatch() {
        openWatch(watch.epoch);
    }

    private void openWatch(ClusterEpoch epoch) {
        watch.close();
        buffer.clear();
        BufferedWatch next = new BufferedWatch(epoch);
        watch = next;
        if (!isEnded) {
            next.open(client.createRequest(options, deliveredRevision + 1));
        }
    }

    private void onNotification(WatchNotification notification) {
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
     * A confirmation carries no time, so it counts from its arrival. An overdue confirmation may have been buffered for
     * any length of time. It is ignored, as are all later confirmations, until {@link #awaitCaughtUp} has succeeded.
     */
    private void onConfirmed(WatchNotification progress, long arrival) {
        onNotification(progress);
        if (arrival - currentAt.get() <= CallHeaders.MAX_CONFIRMATION_GAP.toNanos()) {
            currentAt.accumulateAndGet(arrival, Math::max);
            confirmedAt = OptionalLong.of(arrival);
        }
    }

    /** A watch that was closed and opened again may be on another stream, too. */
    private void onCreated(int generation, boolean isServerBehind) {
        if (isServerBehind) {
            checkRevision();
        }
        boolean isResumed = !created.complete(true) && generation != streamGeneration;
        streamGeneration = generation;
        task.succeeded();
        if (isResumed) {
            listener.onResumed();
        }
    }

    void whenCreated(Runnable action) {
        detach(created.thenRun(action));
    }

    Optional<CallFailedException> rejection() {
        return task.rejection();
    }

    OptionalLong confirmedAt() {
        return confirmedAt;
    }

    private void onNotification(WatchResponse response) {
        List<WatchEvent> events = response.getEventsList().stream()
                .map(event -> WatchEvent.of(event, client.namespace))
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
            if (!suspectWatch.isClosed) {
                task.succeeded();
            }
            if (current.revision() < previous && !suspectWatch.isClosed) {
                suspectWatch.close();
                onEventsLost(CallFailedException.of(EtcdError.FUTURE_REVISION.toStatus(), Outcome.NOT_APPLIED));
            }
        };
        read(client.reader.count(options.keys(), 0), decide, failure -> retry(failure, this::checkRevision));
    }

    /**
     * The watch was resumed on a server with another epoch: a restored cluster, or a partitioned member with old data.
     */
    private void checkClusterEpoch() {
        watch.close();
        ClusterEpoch previous = watch.epoch;
        Consumer<ClusterEpoch> decide = current -> {
            if (current.continues(previous)) {
                retryLater(this::openWatch);
            } else {
                onClusterReplaced();
            }
        };
        read(client.reader.clusterEpoch(options.keys()), decide, failure -> retry(failure, this::checkClusterEpoch));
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
                    client.reader.read(written),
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
        if (!catchUps.isEmpty()) {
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
        CompletableFuture<Long> future = new CompletableFuture<>();
        detach(future.thenRun(() -> currentAt.accumulateAndGet(requestedAt, Math::max)));
        whenDone(client.reader.newest(options.keys()), (newest, failure) -> {
            if (failure != null) {
                future.completeExceptionally(failure);
                return;
            }
            long written = newest.first().map(KeyValue::modRevision).orElse(0L);
            catchUps.add(new PendingCatchUp(newest.revision(), newest.count(), written, future));
            execute(this::completeCatchUps);
            if (isEnded) {
                failCatchUps(new CancellationException());
            }
        });
        return future;
    }

    /** Completes the {@link Watcher#syncAsync} calls whose state the listener has reached. */
    private void completeCatchUps() {
        catchUps.removeIf(call -> call.future.isDone());
        List<PendingCatchUp> reached = catchUps.stream()
                .filter(call -> call.isReached(deliveredRevision, known.count))
                .toList();
        catchUps.removeAll(reached);
        reached.forEach(call -> call.future.complete(Math.max(deliveredRevision, call.revision)));
        reached.forEach(call -> buffer.holdUntil(call.revision));
    }

    private void failCatchUps(Throwable reason) {
        for (PendingCatchUp call = catchUps.poll(); call != null; call = catchUps.poll()) {
            call.future.completeExceptionally(reason);
        }
    }

    private <T> void read(CompletableFuture<T> future, Consumer<T> onSuccess, Consumer<CallFailedException> onFailure) {
        pendingRead = future;
        whenDone(
                future,
                (result, cause) -> execute(() -> {
                    if (cause == null) {
                        onSuccess.accept(result);
                    } else {
                        onFailure.accept(Futures.callFailure(cause, Outcome.UNKNOWN));
                    }
                }));
    }

    /** An established watch retries, because after a reconnect its previous instance may still occupy the quota. */
    private void onQuotaExceeded(CallFailedException failure) {
        if (startPolicy == WatchStartPolicy.ONE_CALL && !created.isDone()) {
            end(failure);
        } else {
            retryAfter(failure, this::openWatch);
        }
    }

    private void retry(CallFailedException failure, Runnable step) {
        if (failure.isClientClosed() || (startPolicy == WatchStartPolicy.ONE_CALL && !ready.isDone())) {
            end(failure);
        } else if (failure.is(EtcdError.COMPACTED)) {
            // A page was compacted while reading, so the read starts again at the current revision.
            retryLater(step);
        } else if (!failure.isTransient() && options.has(Option.FAIL_ON_REJECTION)) {
            end(failure);
        } else {
            retryAfter(failure, step);
        }
    }

    private void retryAfter(CallFailedException failure, Runnable step) {
        detach(task.retryAfter(failure).thenRun(() -> execute(step)));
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
        task.close();
        watch.close();
        CompletableFuture<?> lastRead = pendingRead;
        if (lastRead != null) {
            lastRead.cancel(false);
        }
        ready.completeExceptionally(reason);
        failCatchUps(reason);
    }

    /**
     * The keys that exist according to the events delivered to a listener, each with the revision of its last write. A
     * difference in either direction counts as a change, because a restored backup brings back old revisions. If the
     * watch never resynchronises, only the number of keys is stored.
     */
    private static final class KnownKeys {
        private final Map<Bytes, Long> revisions = new HashMap<>();
        private final boolean storesKeys;
        private long count;

        KnownKeys(boolean storesKeys) {
            this.storesKeys = storesKeys;
        }

        /** Replaces everything with this state. */
        void replace(GetResult state) {
            revisions.clear();
            count = state.count();
            state.keyValues().forEach(this::remember);
        }

        void apply(WatchEvent event) {
            if (event.isDelete()) {
                count--;
                revisions.remove(event.key());
            } else {
                count += event.isCreation() ? 1 : 0;
                remember(event.keyValue());
            }
        }

        private void remember(KeyValue entry) {
            if (storesKeys) {
                revisions.put(entry.key().compact(), entry.modRevision());
            }
        }

        /** Returns the lowest revision of all keys that differ from the known ones; empty if there is no difference. */
        OptionalLong oldestChange(GetResult current) {
            return current.keyValues().stream()
                    .filter(this::isChanged)
                    .mapToLong(KeyValue::modRevision)
                    .min();
        }

        private boolean isChanged(KeyValue entry) {
            Long known = revisions.get(entry.key());
            return known == null || known != entry.modRevision();
        }

        /**
         * Returns the events that lead from the known state to the current one.
         *
         * @param current the current keys, without values
         * @param written all keys that have changed, with their values; may contain others
         */
        List<WatchEvent> difference(GetResult current, List<KeyValue> written) {
            List<WatchEvent> changes = new ArrayList<>(
                    WatchEvent.puts(written.stream().filter(this::isChanged).toList()));
            Set<Bytes> missing = new HashSet<>(revisions.keySet());
            current.keyValues().forEach(entry -> missing.remove(entry.key()));
            missing.forEach(key -> changes.add(WatchEvent.delete(key, current.revision())));
            return changes;
        }
    }

    /**
     * At {@code revision} there were {@code count} keys, and the last write to them was at {@code written}. A
     * listener that got this write knows the current value of each of those keys. If it also knows no more keys
     * than that, it has got all deletions, too.
     */
    private record PendingCatchUp(long revision, long count, long written, CompletableFuture<Long> future) {
        boolean isReached(long delivered, long knownKeys) {
            return delivered >= revision || (delivered >= written && knownKeys == count);
        }
    }

    /**
     * Holds back events after {@link Watcher#syncAsync} has reported a state that the listener knows only in effect:
     * keys may have been created and deleted before it whose events the listener has not received yet. Those events are
     * delivered in one batch once the keys are deleted again. Otherwise the listener's copy would go back to an earlier
     * state. Owner: the {@link WatchSession}.
     */
    static final class CatchUpBuffer {
        /** Events are delivered when there are this many, even if that shows an earlier state. */
        private static final int MAX_EVENTS = 10_000;

        private final List<WatchEvent> buffered = new ArrayList<>();

        /** The number of keys that the buffered events create and don't delete again. */
        private long createdKeys;

        private long end;

        /** @param revision the revision of the reported state */
        void holdUntil(long revision) {
            end = Math.max(end, revision);
        }

        /** Drops the buffered events, because they will be read again or are no longer needed. */
        void clear() {
            buffered.clear();
            createdKeys = 0;
        }

        /**
         * Adds events, and returns whether to hold them back for now.
         *
         * @param revision the revision up to which all events have been received
         */
        boolean hold(List<WatchEvent> events, long revision) {
            buffered.addAll(events);
            for (WatchEvent event : events) {
                if (event.isDelete()) {
                    createdKeys--;
                } else if (event.isCreation()) {
                    createdKeys++;
                }
            }
            return revision < end && createdKeys != 0 && buffered.size() < MAX_EVENTS;
        }

        /** Removes and returns the buffered events. */
        List<WatchEvent> drain() {
            List<WatchEvent> all = List.copyOf(buffered);
            clear();
            return all;
        }
    }

    /**
     * A watch on the servers that buffers notifications until its {@link WatchSession} has delivered them. If the
     * buffer is full, it cancels the watch; the session opens a new one after it has delivered the buffer.
     */
    private final class BufferedWatch implements Consumer<WatchNotification> {
        private static final long MAX_BYTES = 1L << 20;

        private final AtomicLong waitingBytes = new AtomicLong();

        /** No more notifications are accepted. Owned by the event loop. */
        private boolean isFull;

        /** The history that the delivered revisions belong to. */
        private volatile ClusterEpoch epoch;

        private volatile @Nullable StreamWatch streamWatch;
        private volatile boolean isClosed;

        /** @param epoch the epoch of the events delivered so far, to continue with them */
        BufferedWatch(ClusterEpoch epoch) {
            this.epoch = epoch;
        }

        void open(WatchCreateRequest request) {
            StreamWatch opened = client.stream.open(request, this, options.maxRevisionBytes());
            streamWatch = opened;
            if (isClosed) {
                opened.cancel();
            }
        }

        /** Cancels the watch and drops everything that has not been delivered yet. */
        void close() {
            isClosed = true;
            StreamWatch opened = streamWatch;
            if (opened != null) {
                opened.cancel();
            }
        }

        @Override
        public void accept(WatchNotification notification) {
            if (isFull || isClosed) {
                return;
            }
            if (notification.isCreation()) {
                checkHistory(notification);
                return;
            }
            // This stream requests no progress, so the member has sent it as a confirmation.
            if (notification.isProgressOfAll()) {
                long arrival = System.nanoTime();
                executeIfOpen(() -> onConfirmed(notification, arrival));
                return;
            }
            long size = notification
                    .response()
                    .map(response -> (long) response.getSerializedSize())
                    .orElse(0L);
            isFull = waitingBytes.addAndGet(size) > MAX_BYTES && !notification.isEnd();
            executeIfOpen(() -> {
                waitingBytes.addAndGet(-size);
                onNotification(notification);
            });
            if (isFull) {
                notification.watch().cancel();
                executeIfOpen(WatchSession.this::openWatch);
            }
        }

        /**
         * After a reconnect, checks that the server has the same history and has reached the revision of the previous
         * server.
         */
        private void checkHistory(WatchNotification notification) {
            ResponseHeader header = notification.response().orElseThrow().getHeader();
            ClusterEpoch current = ClusterEpoch.of(header);
            if (!current.continues(epoch)) {
                executeIfOpen(WatchSession.this::checkClusterEpoch);
                return;
            }
            boolean isBehind = header.getRevision() + 1 < notification.watch().nextRevision();
            int generation = client.stream.generation();
            executeIfOpen(() -> onCreated(generation, isBehind));
            epoch = current;
        }

        private void executeIfOpen(Runnable step) {
            execute(() -> {
                if (!isClosed) {
                    step.run();
                }
            });
        }
    }
}
