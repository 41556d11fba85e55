package dev.pharos.recipes.queue;

import dev.pharos.client.model.PharosException;

/** Thrown when a queue has reached its maximum number of unfinished items. Nothing was added. */
public final class QueueFullException extends PharosException {
    private static final long serialVersionUID = 1;

    QueueFullException(String queue, long capacity) {
        super("the queue " + queue + " is full: it has " + capacity
                + " unfinished items; add workers, or wait for space with add(item, timeout)");
    }
}
