package dev.pharos.recipes.queue;

import dev.pharos.recipes.Codec;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;

/**
 * A {@link WorkQueue} whose items are objects. Obtain one from {@link WorkQueue#withCodec}. This class is thread-safe.
 */
public final class TypedQueue<T> {
    private final WorkQueue queue;
    private final Codec<T> codec;

    /** Processes an object, with the contract of an {@link ItemHandler}. */
    @FunctionalInterface
    public interface Handler<T> {
        void handle(T value, ClaimedItem claim) throws Exception;
    }

    TypedQueue(WorkQueue queue, Codec<T> codec) {
        this.queue = queue;
        this.codec = codec;
    }

    /** Adds an object; see {@link WorkQueue#add(QueueItem)}. */
    public void add(T value) {
        queue.add(itemOf(value));
    }

    /** Encodes an object, so that it can be added to the {@link #queue} with a priority or a delay. */
    public QueueItem itemOf(T value) {
        try {
            return QueueItem.of(Bytes.copyOf(codec.encode(value)));
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    "cannot encode a value for " + queue + ": " + failure.getMessage(), failure);
        }
    }

    /**
     * Starts workers; see {@link WorkQueue#startWorkers}. An item that cannot be decoded eventually becomes a dead
     * letter.
     */
    public WorkerPool startWorkers(int concurrency, Handler<? super T> handler) {
        return queue.startWorkers(
                concurrency, claim -> handler.handle(codec.decode(claim.value().toByteArray()), claim));
    }

    /** Returns the underlying queue, which has the sizes and the dead letters. */
    public WorkQueue queue() {
        return queue;
    }

    @Override
    public String toString() {
        return "TypedQueue of " + queue;
    }
}
