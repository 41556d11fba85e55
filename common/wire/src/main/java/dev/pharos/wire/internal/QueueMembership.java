package dev.pharos.wire.internal;

import dev.pharos.wire.value.Bytes;
import java.util.List;

/**
 * Defines which keys are contenders in the queue of a lock or an election: {@code NAME/PART/ID} for each of its
 * parts, or {@code NAME/ID} for the empty part. An ID has no slash, so the keys of {@code orders/42} are not contenders
 * for {@code orders}.
 */
public record QueueMembership(Bytes name, List<Bytes> parts) {
    private static final Bytes SLASH = Bytes.fromUtf8("/");

    /** The prefix of all contenders, and of the keys of nested queues. */
    public Bytes prefix() {
        return name.concat(SLASH);
    }

    /** Whether a key that starts with the {@link #prefix} is a contender. */
    public boolean contains(Bytes key) {
        int lastSlash = key.length() - 1;
        while (key.byteAt(lastSlash) != '/') {
            lastSlash--;
        }
        return lastSlash == name.length()
                ? parts.contains(Bytes.EMPTY)
                : lastSlash > name.length() + 1 && parts.contains(key.slice(name.length() + 1, lastSlash));
    }
}
