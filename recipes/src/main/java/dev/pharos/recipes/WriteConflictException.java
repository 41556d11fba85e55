package dev.pharos.recipes;

import dev.pharos.wire.value.Bytes;
import java.util.Collection;
import java.util.List;

/** An optimistic update gave up because other clients changed its keys before every attempt. Nothing was written. */
public final class WriteConflictException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient List<Bytes> keys;

    public WriteConflictException(Collection<Bytes> keys, int attempts) {
        super("gave up after " + attempts + " attempts, because others kept writing " + keys);
        this.keys = List.copyOf(keys);
    }

    /** The keys that others had written at the last attempt. */
    public List<Bytes> conflictingKeys() {
        return keys;
    }
}
