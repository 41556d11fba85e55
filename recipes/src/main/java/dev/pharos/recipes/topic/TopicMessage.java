package dev.pharos.recipes.topic;

import dev.pharos.wire.value.Bytes;

/**
 * A published message.
 *
 * @param offset the store revision at which the message was written. Offsets increase, but are not consecutive
 */
public record TopicMessage(long offset, Bytes value) {}
