package dev.pharos.recipes.topic;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Get.SortField;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.metrics.RecipeMeter;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.formats.internal.MessageEnvelope;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.telemetry.Telemetry;
import dev.pharos.recipes.topic.TopicStorage.Segment;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers all messages after an offset to a listener: first page by page those that are stored, then new ones from a
 * watch. Whenever the watch ends, reading continues after the last delivered message, so nothing depends on how much
 * history the store keeps.
 *
 * <pre>
 *   read --no further message--&gt; watch
 *    ^                             |
 *    +--watch ended, listener failed
 * </pre>
 */
final class TopicConsumer {
    private static final System.Logger LOG = System.getLogger(TopicConsumer.class.getName());

    private final TopicStorage storage;
    private final TopicListener listener;
    private final LongConsumer onDelivered;
    private final Consumer<Throwable> onEnd;
    private final TopicPageReader reader;
    private final Executor thread;
    private final BackgroundTasks.Task deliveries;

    /** The offset of the last delivered message; owned by the current read or watch. */
    private volatile long offset;

    private volatile boolean stopped;
    private volatile @Nullable MessageWatch watch;

    /** Completes when the listener has returned. */
    private volatile CompletableFuture<Void> delivery = CompletableFuture.completedFuture(null);

    /**
     * Creates a consumer, which does nothing before {@link #start}.
     *
     * @param onDelivered called with the offset up to which everything was delivered
     * @param onEnd called with the reason if the consumer cannot continue
     */
    TopicConsumer(TopicStorage storage, TopicListener listener, LongConsumer onDelivered, Consumer<Throwable> onEnd) {
        this.storage = storage;
        this.listener = listener;
        this.deliveries = InternalClients.background(storage.client())
                .newTask(() -> "a listener of the topic " + storage.keys().name());
        this.onDelivered = onDelivered;
        this.onEnd = onEnd;
        this.reader = new TopicPageReader();
        this.thread = InternalClients.dispatcher(storage.client()).serialExecutor();
    }

    void start(long after) {
        offset = after;
        read();
    }

    private void read() {
        if (stopped) {
            return;
        }
        whenDone(
                RetryingCall.inBackground(
                        storage.client(),
                        () -> "the subscription to " + storage.keys().name(),
                        () -> !stopped,
                        () -> reader.readAfter(offset)),
                (response, failure) -> {
                    if (failure == null) {
                        process(response.value());
                    } else {
                        fail(failure);
                    }
                },
                thread);
    }

    private void fail(Throwable reason) {
        if (!stopped) {
            detach(stop());
            onEnd.accept(reason);
        }
    }

    private void process(TopicPageReader.Page page) {
        if (page.isEnd()) {
            try {
                watch = new MessageWatch(page.revision() + 1);
            } catch (CallFailedException clientClosed) {
                fail(clientClosed);
            }
            if (stopped) {
                detach(stop());
            }
            return;
        }
        if (page.gap().map(this::deliver).orElseGet(() -> deliver(page.messages()))) {
            read();
        }
    }

    private boolean deliver(OffsetGap gap) {
        LOG.log(
                Level.WARNING,
                "messages of the topic {0} were deleted before they were delivered: {1}",
                storage.keys().name(),
                gap);
        return deliver(gap.last(), Map.of(), () -> listener.onGap(gap));
    }

    /** Returns whether the listener accepted all messages. */
    private boolean deliver(List<TopicMessage> messages) {
        for (TopicMessage stored : messages) {
            MessageEnvelope envelope = MessageEnvelope.decode(stored.value());
            if (!deliver(
                    stored.offset(),
                    envelope.headers(),
                    () -> listener.onMessage(new TopicMessage(stored.offset(), envelope.value())))) {
                return false;
            }
        }
        return true;
    }

    /** After a failure, the consumer reads again later. */
    private boolean deliver(long last, Map<String, String> headers, Telemetry.Handler call) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        delivery = done;
        try {
            if (stopped) {
                return false;
            }
            Optional<Throwable> failure = storage.telemetry().process(headers, call);
            if (failure.isPresent()) {
                storage.telemetry().record(RecipeMeter.TOPIC_FAILURES, 1);
                detach(deliveries
                        .retryAfter(new ExecutionException(
                                "at offset " + last + ", it threw " + failure.get(), failure.get()))
                        .thenRunAsync(this::read, thread));
                return false;
            }
            deliveries.succeeded();
            delivered(last);
            return true;
        } finally {
            done.complete(null);
        }
    }

    private void delivered(long last) {
        offset = last;
        onDelivered.accept(last);
    }

    /** Stops calling the listener. Completes when the current call has returned. */
    CompletableFuture<Void> stop() {
        stopped = true;
        deliveries.close();
        MessageWatch current = watch;
        if (current != null) {
            current.end();
        }
        return delivery;
    }

    /** Delivers new messages. It blocks while the listener does. */
    private final class MessageWatch implements WatchListener {
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        MessageWatch(long first) {
            Watcher watcher = storage.client()
                    .watchAsync(
                            WatchOptions.prefix(storage.keys().messagesPrefix()).fromRevision(first), this);
            detach(ended.thenRun(watcher::close));
        }

        @Override
        public void onEvents(WatchBatch batch) {
            if (ended.isDone()) {
                return;
            }
            List<TopicMessage> messages = batch.events().stream()
                    .filter(WatchEvent::isPut)
                    .map(event -> TopicPageReader.message(event.keyValue()))
                    .toList();
            if (batch.origin() != Origin.EVENTS) {
                end();
                thread.execute(TopicConsumer.this::read);
            } else if (!deliver(messages)) {
                end();
            }
        }

        @Override
        public void onEnd(CallFailedException reason) {
            fail(reason);
        }

        void end() {
            ended.complete(null);
        }
    }

    /**
     * Reads a topic page by page. The servers sort within a segment, and segments are read by their numbers, so the
     * cost of a page depends on the size of its segment, not of the topic. For one read at a time.
     */
    private final class TopicPageReader {
        private static final int MAX_MESSAGES = 500;
        private static final int TARGET_PAGE_BYTES = 1 << 20;

        /**
         * The messages after an offset.
         *
         * @param revision the revision of the read; if there is neither a message nor a gap, no message exists
         *     after the offset up to this revision
         */
        record Page(List<TopicMessage> messages, Optional<OffsetGap> gap, long revision) {
            boolean isEnd() {
                return messages.isEmpty() && gap.isEmpty();
            }
        }

        private final TopicKeys keys = storage.keys();

        /** The number of the segment to read next; 0 if it isn't known. */
        private long segment;

        /** Starts small, because messages may be large. */
        private int pageSize = 10;

        CompletableFuture<Page> readAfter(long offset) {
            if (segment == 0) {
                return findSegment(offset);
            }
            Txn request = Txn.of(
                    Get.key(keys.deletedKey()),
                    Get.prefix(keys.messagesPrefix(segment))
                            .modifiedBetween(offset + 1, 0)
                            .ascendingBy(SortField.MOD_REVISION)
                            .limit(pageSize),
                    Get.key(keys.segment(segment)).keysOnly(),
                    Get.key(keys.segment(segment + 1)).keysOnly());
            return storage.kv().commit(request).thenCompose(response -> read(offset, response));
        }

        private CompletableFuture<Page> read(long offset, TxnResult response) {
            long deleted = TopicStorage.lastDeleted(response.get(0));
            List<TopicMessage> messages = response.get(1).keyValues().stream()
                    .map(TopicPageReader::message)
                    .toList();
            if (deleted > offset) {
                segment = 0;
                return page(List.of(), Optional.of(new OffsetGap(offset + 1, deleted)), response);
            }
            if (!messages.isEmpty()) {
                int bytes = messages.stream()
                        .mapToInt(message -> message.value().length())
                        .sum();
                pageSize = bytes < TARGET_PAGE_BYTES ? Math.min(MAX_MESSAGES, 2 * pageSize) : 1 + pageSize / 2;
                return page(messages, Optional.empty(), response);
            }
            boolean exists = response.get(2).first().isPresent();
            boolean isClosed = response.get(3).first().isPresent();
            if (exists && !isClosed) {
                return page(List.of(), Optional.empty(), response);
            }
            segment = exists ? segment + 1 : 0;
            return readAfter(offset);
        }

        private static CompletableFuture<Page> page(
                List<TopicMessage> messages, Optional<OffsetGap> gap, TxnResult response) {
            return CompletableFuture.completedFuture(new Page(messages, gap, response.revision()));
        }

        static TopicMessage message(KeyValue pair) {
            return new TopicMessage(pair.modRevision(), pair.value());
        }

        /** Continues with the last segment that was created at or before the offset, or with the oldest one. */
        private CompletableFuture<Page> findSegment(long offset) {
            return storage.kv().get(storage.allSegments()).thenCompose(response -> {
                List<Segment> all = storage.segments(response);
                if (all.isEmpty()) {
                    return CompletableFuture.completedFuture(
                            new Page(List.of(), Optional.empty(), response.revision()));
                }
                segment = all.stream()
                        .filter(candidate -> candidate.revision() <= offset)
                        .mapToLong(Segment::number)
                        .max()
                        .orElse(all.get(0).number());
                return readAfter(offset);
            });
        }
    }
}
