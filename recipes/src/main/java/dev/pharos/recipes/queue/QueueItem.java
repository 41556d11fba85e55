package dev.pharos.recipes.queue;

import dev.pharos.wire.value.Bytes;
import java.time.Duration;

/**
 * An item to add to a {@link WorkQueue}.
 *
 * @param priority 0 to {@value #MAX_PRIORITY}; items with lower numbers are delivered first
 * @param delay the time between adding the item and making it available to consumers
 */
public record QueueItem(Bytes value, int priority, Duration delay) {
    public static final int DEFAULT_PRIORITY = 500;
    public static final int MAX_PRIORITY = 999;

    public QueueItem {
        if (priority < 0 || priority > MAX_PRIORITY) {
            throw new IllegalArgumentException(
                    "the priority must be between 0 and " + MAX_PRIORITY + ", not " + priority);
        }
        if (delay.isNegative()) {
            throw new IllegalArgumentException("the delay must not be negative: " + delay);
        }
    }

    public static QueueItem of(String value) {
        return of(Bytes.fromUtf8(value));
    }

    public static QueueItem of(Bytes value) {
        return new QueueItem(value, DEFAULT_PRIORITY, Duration.ZERO);
    }

    /** Returns this item with another priority; lower numbers are taken first. */
    public QueueItem withPriority(int newPriority) {
        return new QueueItem(value, newPriority, delay);
    }

    /** Returns this item with a delay before it is available. */
    public QueueItem withDelay(Duration newDelay) {
        return new QueueItem(value, priority, newDelay);
    }
}
