package dev.pharos.discovery.internal;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.wire.value.Bytes;

/**
 * The acknowledgement that a consumer writes for a service that it watches; stored as {@code 57} or {@code 57 holding}.
 *
 * @param revision the revision of the service that the consumer has processed
 * @param hasPreserved whether self-preservation keeps instances that the registry has lost. Their number isn't written:
 *     it
 *     changes with each of them, and all consumers would write at the worst moment
 */
public record ConsumerAck(long revision, boolean hasPreserved) {
    private static final String HOLDING = " holding";

    /** Returns the acknowledgement of a snapshot. */
    public static ConsumerAck of(ServiceSnapshot snapshot) {
        return new ConsumerAck(snapshot.revision(), !snapshot.preserved().isEmpty());
    }

    /** Parses a stored acknowledgement. A malformed one counts as up to date, so that nobody waits for it. */
    public static ConsumerAck parse(Bytes value) {
        String text = value.toUtf8();
        boolean isHolding = text.endsWith(HOLDING);
        String number = isHolding ? text.substring(0, text.length() - HOLDING.length()) : text;
        try {
            return new ConsumerAck(Long.parseLong(number), isHolding);
        } catch (NumberFormatException malformed) {
            return new ConsumerAck(Long.MAX_VALUE, isHolding);
        }
    }

    /** Returns the stored form. */
    public String encode() {
        return revision + (hasPreserved ? HOLDING : "");
    }
}
