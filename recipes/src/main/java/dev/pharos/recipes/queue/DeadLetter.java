package dev.pharos.recipes.queue;

import dev.pharos.wire.value.Bytes;

/**
 * An item that was moved to the dead-letter queue after too many failed attempts.
 *
 * @param id the id of the item in the queue
 * @param reason the reason for the last failure
 * @param revision the revision at which the item became a dead letter
 */
public record DeadLetter(String id, Bytes value, String reason, long revision) {}
