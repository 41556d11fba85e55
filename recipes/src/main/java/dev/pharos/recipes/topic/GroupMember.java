package dev.pharos.recipes.topic;

import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.HeadPosition;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A member of a consumer group. The members wait in a queue, and the first one consumes. When it loses that position
 * against its will, it enters the queue again.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class GroupMember implements Subscription {
    private static final long RETRY_DELAY_MILLIS = 500;

    private final TopicStorage storage;
    private final Session session;
    private final String group;
    private final TopicListener listener;
    private final Executor thread;

    /** Set before {@code closed} is read, so that a concurrent close either sees it or is seen. */
    private volatile Runnable stopAction = () -> {};

    private volatile boolean closed;

    GroupMember(TopicStorage storage, Session session, String group, TopicListener listener) {
        this.storage = storage;
        this.session = session;
        this.group = group;
        this.listener = listener;
        this.thread = session.client().dispatcher().serialExecutor();
    }

    void join() {
        CompletableFuture<HeadPosition> position =
                ContenderQueue.of(session, storage.keys().memberQueue(group)).enter("");
        setStopAction(() -> position.cancel(false));
        position.thenCompose(this::consume).whenCompleteAsync((done, failure) -> afterConsuming(failure), thread);
    }

    private CompletableFuture<Void> consume(HeadPosition position) {
        ActiveConsumer consumer = new ActiveConsumer(storage, group, position, listener);
        setStopAction(consumer::stop);
        return consumer.start();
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
        } else if (session.isTransient(failure)) {
            CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS, thread)
                    .execute(this::join);
        } else {
            closed = true;
            listener.onEnd(SessionLostException.causeOf(failure));
        }
    }

    @Override
    public void close() {
        closed = true;
        stopAction.run();
    }

    /**
     * The active consumer of a group: consumes from the group's offset on, as long as it holds the first position in
     * the queue of members. Thread-safe.
     */
    private static final class ActiveConsumer {
        private final HeadPosition position;
        private final OffsetCommitter committer;
        private final TopicConsumer consumer;
        private final CompletableFuture<Void> result = new CompletableFuture<>();

        ActiveConsumer(TopicStorage storage, String group, HeadPosition position, TopicListener listener) {
            this.position = position;
            this.committer = new OffsetCommitter(storage, group, position, this::stop);
            this.consumer = new TopicConsumer(storage, listener, committer::commit, result::completeExceptionally);
        }

        /**
         * Starts to consume. Completes when the listener has returned, the offset is stored, and the next member can
         * take over.
         */
        CompletableFuture<Void> start() {
            position.lost().thenRun(this::stop);
            committer.read().whenComplete((offset, failure) -> {
                if (failure == null) {
                    consumer.start(offset);
                } else {
                    result.completeExceptionally(failure);
                }
            });
            return result.handle((nothing, failure) -> consumer.stop()
                            .thenCompose(stopped -> committer.whenStored())
                            .thenRun(position::release)
                            .thenCompose(left -> result))
                    .thenCompose(Function.identity());
        }

        /** Stops calling the listener. */
        void stop() {
            committer.close();
            consumer.stop();
            result.complete(null);
        }
    }
}
