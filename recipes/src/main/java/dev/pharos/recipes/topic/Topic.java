package dev.pharos.recipes.topic;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Get.SortField;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.Codec;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.topic.Topic.TopicStats.MessageCounts;
import dev.pharos.recipes.topic.TopicStorage.Segment;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A publish-subscribe topic. Messages are stored, so subscribers can also receive messages that were published before
 * they subscribed.
 *
 * <pre>{@code
 * Topic orders = Topic.of(client, "topics/orders");
 * orders.subscribe(session, "billing", message -> bill(message.value()));
 * orders.publish("17 apples");
 * }</pre>
 *
 * <p><b>Guarantee.</b> All subscribers receive the same messages, in the order of their offsets. A message is published
 * exactly once, even if the response is lost. A consumer group keeps its offset when another member takes over, and
 * also while it has no members. A group receives every message at least once, or an {@link OffsetGap} in its place.
 *
 * <p><b>Limits.</b> Only one member of a group consumes at a time. If that member crashes, the next member receives the
 * most recent messages again. If the first member is partitioned, both members may consume for a moment. If duplicates
 * are harmful, store the offset together with your results, and write only if the new offset is greater. All messages
 * are stored in memory and on disk on every cluster member; see {@link TopicRetention}.
 *
 * <p>Topic names must not be nested: if {@code orders} is a topic, {@code orders/eu} must not be one. This class is
 * thread-safe, and instances do not need to be closed.
 */
public final class Topic {
    private final TopicStorage storage;
    private final TopicKeys keys;
    private final SegmentRotator rotator = new SegmentRotator();

    /** The number of the last known current segment; 0 if it isn't known. */
    private volatile long segment;

    private Topic(TopicStorage storage) {
        this.storage = storage;
        this.keys = storage.keys();
    }

    /**
     * Returns the topic with this name. This method writes nothing to the store.
     *
     * @param name the prefix of all keys of the topic
     */
    public static Topic of(Client client, String name) {
        return new Topic(new TopicStorage(client, new TopicKeys(name)));
    }

    /**
     * Publishes a message, waits until it is stored, and returns its offset.
     *
     * @throws dev.pharos.client.model.CallFailedException if the servers reject the request, or don't respond for 30
     *     seconds
     */
    public long publish(String value) {
        return publish(Bytes.fromUtf8(value));
    }

    /** Publishes a message of bytes, like {@link #publish(String)}. */
    public long publish(Bytes value) {
        return Futures.await(publishAsync(value));
    }

    /**
     * Asynchronous variant of {@link #publish(Bytes)}. If the future is cancelled, the message may or may not have been
     * published.
     */
    public CompletableFuture<Long> publishAsync(Bytes value) {
        if (SegmentRotator.isDue()) {
            detach(rotator.rotate());
        }
        return storage.telemetry().send(value, this::append);
    }

    /** Returns a view of this topic whose messages are objects. */
    public <T> TypedTopic<T> withCodec(Codec<T> codec) {
        return new TypedTopic<>(this, codec);
    }

    /**
     * Subscribes without a consumer group. The listener receives all messages from the given position on, and no offset
     * is stored. This method blocks until the start position has been resolved.
     */
    public Subscription subscribe(StartPosition start, TopicListener listener) {
        TopicConsumer consumer = new TopicConsumer(storage, listener, offset -> {}, listener::onEnd);
        consumer.start(offsetBefore(start));
        return () -> detach(consumer.stop());
    }

    /**
     * Subscribes as a member of a consumer group. One member at a time receives the messages, and another member takes
     * over when that member leaves or crashes. A new group starts with the oldest stored message.
     *
     * <p>This method blocks until the group exists. From then on, messages that the group has not consumed are deleted
     * only when they exceed the retention's maximum age or number of messages.
     *
     * @param session the session of this member. If the session loses its lease, another member takes over
     */
    public Subscription subscribe(Session session, String group, TopicListener listener) {
        Futures.await(createGroup(group));
        return new GroupMember(session, group, listener, true).start();
    }

    /**
     * Like {@link #subscribe(Session, String, TopicListener)}, but creates the group in the background, so that an
     * application can start during an outage.
     *
     * @return stops the member, and completes when its listener has returned
     */
    Supplier<CompletableFuture<?>> join(Session session, String group, TopicListener listener) {
        return new GroupMember(session, group, listener, false).start()::stop;
    }

    private CompletableFuture<?> createGroup(String group) {
        Bytes offsetKey = Bytes.fromUtf8(keys.groupKey(group));
        return storage.commitWithRetries(Txn.of(Get.key(keys.deletedKey())))
                .thenCompose(read -> storage.commitWithRetries(Txn.when(Compare.absent(offsetKey))
                        .then(Put.of(
                                offsetKey,
                                TopicKeys.manualOffset(
                                        TopicStorage.lastDeleted(read.value().get(0)))))));
    }

    /** The offset after which messages are to be delivered. */
    private long offsetBefore(StartPosition start) {
        TxnResult response = Futures.await(storage.commitWithRetries(Txn.of(Get.key(keys.deletedKey()))))
                .value();
        return switch (start.kind()) {
            case BEGINNING -> TopicStorage.lastDeleted(response.get(0));
            case NOW -> response.revision();
            case OFFSET -> Math.max(0, start.offset() - 1);
        };
    }

    /** Returns all consumer groups, each with the offset of its last delivered message. */
    public Map<String, Long> groupOffsets() {
        Map<String, Long> groups = new TreeMap<>();
        storage.client().kv().get(Get.prefix(keys.groupsPrefix())).keyValues().forEach(pair -> {
            String group = pair.key().toUtf8().substring(keys.groupsPrefix().length());
            groups.put(group, TopicKeys.offset(pair));
        });
        return groups;
    }

    /** Sets the offset of a group, to repeat or to skip messages. Creates the group if it doesn't exist. */
    public void seekGroup(String group, StartPosition start) {
        storage.client()
                .kv()
                .put(Put.of(Bytes.fromUtf8(keys.groupKey(group)), TopicKeys.manualOffset(offsetBefore(start))));
    }

    /** Deletes a group and its offset. It should have no members. */
    public void deleteGroup(String group) {
        storage.client().kv().delete(keys.groupKey(group));
    }

    /** Sets the retention for all users of the topic. */
    public void setRetention(TopicRetention retention) {
        storage.client().kv().put(keys.retentionKey(), retention.text());
    }

    public TopicRetention retention() {
        return TopicStorage.retention(storage.client().kv().get(Get.key(keys.retentionKey())));
    }

    /**
     * Deletes the messages that are outside the retention limits. Publishers do this automatically, about once every
     * 200 messages.
     */
    public void trim() {
        Futures.await(rotator.rotate());
    }

    @Override
    public String toString() {
        return "Topic[" + keys.name() + "]";
    }

    /**
     * Writes a message to the current segment. Publishers don't conflict with each other, because the only condition is
     * that the segment isn't closed. If it is, a message that wasn't written by then never will be, and goes to the
     * next segment.
     */
    private CompletableFuture<Long> append(Bytes value) {
        long current = segment;
        if (current == 0) {
            return findSegment().thenCompose(found -> append(value));
        }
        Bytes key = Bytes.fromUtf8(keys.newMessageKey(current));
        Txn txn = Txn.when(storage.isCurrent(current))
                .and(Compare.absent(key))
                .then(Put.of(key, value))
                .otherwise(
                        Get.key(key).keysOnly(), Get.key(keys.segment(current)).keysOnly());
        return storage.commitWithRetries(txn).thenCompose(response -> {
            Optional<Long> offset = offset(response);
            if (offset.isPresent()) {
                return CompletableFuture.completedFuture(offset.get());
            }
            segment = 0;
            return append(value);
        });
    }

    /** Empty if the message wasn't published and won't be. */
    private static Optional<Long> offset(RetryResult<TxnResult> response) {
        TxnResult result = response.value();
        if (result.succeeded()) {
            return Optional.of(result.revision());
        }
        Optional<Long> earlier = result.get(0).first().map(KeyValue::createRevision);
        if (earlier.isEmpty() && response.ambiguous() && result.get(1).first().isEmpty()) {
            throw RetryingCall.unknownOutcome(
                    "and the segment that would show whether the message was published has been deleted");
        }
        return earlier;
    }

    private CompletableFuture<?> findSegment() {
        return storage.commitWithRetries(Txn.of(storage.allSegments().keysOnly()))
                .thenCompose(response -> {
                    segment = response.value().get(0).keyValues().stream()
                            .mapToLong(keys::segment)
                            .max()
                            .orElse(0);
                    return segment == 0 ? storage.startSegment(1) : CompletableFuture.completedFuture(null);
                });
    }

    /**
     * Starts new segments and deletes old ones, like log rotation. Publishers run it at random, about once in 200
     * messages altogether, however many publishers there are. If several run it at once, each step is still executed
     * once.
     */
    private final class SegmentRotator {
        private static final int MESSAGES_PER_RUN = 200;

        static boolean isDue() {
            return ThreadLocalRandom.current().nextInt(MESSAGES_PER_RUN) == 0;
        }

        /** Closes the newest segment if it is full or old enough, and deletes segments that retention doesn't keep. */
        CompletableFuture<Void> rotate() {
            return readStats().thenCompose(stats -> {
                if (stats.isPresent() && stats.get().isNewestFull(Instant.now())) {
                    return storage.startSegment(stats.get().newest().number() + 1)
                            .thenCompose(closed -> deleteExpired());
                }
                return deleteExpired();
            });
        }

        private CompletableFuture<Void> deleteExpired() {
            return readStats().thenCompose(stats -> {
                if (stats.isPresent() && stats.get().isOldestExpired(Instant.now())) {
                    return delete(stats.get().oldest(), stats.get().counts()).thenCompose(deleted -> deleteExpired());
                }
                return CompletableFuture.completedFuture(null);
            });
        }

        /** Empty if nothing was ever published. */
        private CompletableFuture<Optional<TopicStats>> readStats() {
            Txn overview = Txn.of(storage.allSegments(), Get.prefix(keys.groupsPrefix()), Get.key(keys.retentionKey()));
            return storage.commitWithRetries(overview).thenCompose(response -> {
                List<Segment> segments = storage.segments(response.value().get(0));
                return segments.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : count(segments).thenApply(counts -> Optional.of(stats(segments, response.value(), counts)));
            });
        }

        private CompletableFuture<MessageCounts> count(List<Segment> segments) {
            String oldest = keys.messagesPrefix(segments.get(0).number());
            String newest =
                    keys.messagesPrefix(segments.get(segments.size() - 1).number());
            Txn request = Txn.of(
                    Get.prefix(keys.messagesPrefix()).countOnly(),
                    Get.prefix(newest).countOnly(),
                    Get.prefix(oldest)
                            .descendingBy(SortField.MOD_REVISION)
                            .limit(1)
                            .keysOnly());
            return storage.commitWithRetries(request).thenApply(response -> {
                TxnResult result = response.value();
                GetResult last = result.get(2);
                return new MessageCounts(
                        result.get(0).count(),
                        result.get(1).count(),
                        last.count(),
                        last.first().map(KeyValue::modRevision).orElse(0L));
            });
        }

        private static TopicStats stats(List<Segment> segments, TxnResult overview, MessageCounts counts) {
            List<Long> offsets =
                    overview.get(1).keyValues().stream().map(TopicKeys::offset).toList();
            return new TopicStats(segments, offsets, TopicStorage.retention(overview.get(2)), counts);
        }

        /** Deletes a closed segment, to which nothing is added any more. */
        private CompletableFuture<?> delete(Segment oldest, MessageCounts counts) {
            Txn deletion = Txn.when(Compare.exists(keys.segment(oldest.number())))
                    .then(
                            Delete.prefix(keys.messagesPrefix(oldest.number())),
                            Delete.key(keys.segment(oldest.number())));
            return storage.commitWithRetries(
                    counts.oldest() == 0
                            ? deletion
                            : deletion.then(Put.of(keys.deletedKey(), Long.toString(counts.lastOfOldest()))));
        }
    }

    /**
     * A member of a consumer group. The members wait in a queue, and the first one consumes. A member that loses that
     * position enters the queue again.
     */
    private final class GroupMember implements Subscription {

        private final Session session;
        private final String group;
        private final TopicListener listener;
        private final Executor thread;
        private final BackgroundTasks.Task task;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile boolean hasGroup;
        /** Completes when the listener has returned, and its offset is stored. */
        private volatile CompletableFuture<?> consuming = CompletableFuture.completedFuture(null);

        /** Set before {@code closed} is read, so that a concurrent close either sees it or is seen. */
        private volatile Runnable stopAction = () -> {};

        private volatile boolean closed;

        GroupMember(Session session, String group, TopicListener listener, boolean hasGroup) {
            this.hasGroup = hasGroup;
            this.task = InternalClients.background(session.client())
                    .newTask(() -> "the group " + group + " of " + Topic.this);
            this.session = session;
            this.group = group;
            this.listener = listener;
            this.thread = InternalClients.dispatcher(session.client()).serialExecutor();
        }

        GroupMember start() {
            join();
            SessionPositions.of(session).addWorkers(this::stop, ended);
            return this;
        }

        private void join() {
            if (!hasGroup) {
                whenDone(
                        createGroup(group).thenRun(() -> hasGroup = true),
                        (done, failure) -> afterConsuming(failure),
                        thread);
                return;
            }
            CompletableFuture<QueuePosition> position =
                    ContenderQueue.of(session, keys.memberQueue(group)).enter("", task::succeeded);
            setStopAction(() -> position.cancel(false));
            whenDone(position.thenCompose(this::consume), (done, failure) -> afterConsuming(failure), thread);
        }

        private CompletableFuture<Void> consume(QueuePosition position) {
            ActiveConsumer consumer = new ActiveConsumer(storage, group, position, listener);
            CompletableFuture<Void> done = new CompletableFuture<>();
            consuming = done;
            setStopAction(consumer::stop);
            return consumer.start().whenComplete((stopped, failure) -> done.complete(null));
        }

        private void setStopAction(Runnable action) {
            stopAction = action;
            if (closed) {
                action.run();
            }
        }

        private void afterConsuming(@Nullable Throwable failure) {
            if (closed) {
                return;
            }
            if (failure == null) {
                join();
            } else if (!session.isEnded()) {
                detach(task.retryAfter(failure).thenRunAsync(() -> afterConsuming(null), thread));
            } else {
                close();
                listener.onEnd(InternalSessions.causeOf(failure));
            }
        }

        @Override
        public void close() {
            detach(stop());
        }

        CompletableFuture<?> stop() {
            closed = true;
            task.close();
            stopAction.run();
            return consuming.thenRun(() -> ended.complete(null));
        }
    }

    /**
     * The segments, message counts and group offsets of a topic, which determine whether to rotate segments.
     *
     * @param segments at least one, oldest first
     * @param groupOffsets the offset of each consumer group
     */
    record TopicStats(List<Segment> segments, List<Long> groupOffsets, TopicRetention retention, MessageCounts counts) {
        private static final long MAX_SEGMENT_SIZE = 1_000;

        /** Retention is divided into about this many segments. */
        private static final int SEGMENTS_KEPT = 8;

        /**
         * The message counts.
         *
         * @param lastOfOldest the offset of the last message in the oldest segment
         */
        record MessageCounts(long all, long newest, long oldest, long lastOfOldest) {}

        Segment oldest() {
            return segments.get(0);
        }

        Segment newest() {
            return segments.get(segments.size() - 1);
        }

        /** Whether a new segment should start, so that not too many messages stay too long. */
        boolean isNewestFull(Instant now) {
            Duration shortest = retention.maxAgeConsumed().compareTo(retention.maxAge()) < 0
                    ? retention.maxAgeConsumed()
                    : retention.maxAge();
            long max = Math.min(MAX_SEGMENT_SIZE, retention.maxMessages() / SEGMENTS_KEPT + 1);
            return counts.newest() >= max
                    || (counts.newest() > 0 && hasElapsed(shortest.dividedBy(SEGMENTS_KEPT), newest(), now));
        }

        boolean isOldestExpired(Instant now) {
            if (segments.size() == 1) {
                return false;
            }
            Segment next = segments.get(1);
            boolean isConsumed = groupOffsets.stream().allMatch(offset -> offset >= counts.lastOfOldest());
            return counts.oldest() == 0
                    || (isConsumed && hasElapsed(retention.maxAgeConsumed(), next, now))
                    || hasElapsed(retention.maxAge(), next, now)
                    || counts.all() - counts.oldest() >= retention.maxMessages();
        }

        private static boolean hasElapsed(Duration time, Segment since, Instant now) {
            return Duration.between(since.startedAt(), now).compareTo(time) >= 0;
        }
    }
}
