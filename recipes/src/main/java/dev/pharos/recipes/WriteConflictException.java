package dev.pharos.recipes;

import dev.pharos.client.model.PharosException;
import dev.pharos.wire.value.Bytes;
import java.util.Collection;
import java.util.List;

/**
 * Thrown when an optimistic update gives up because other clients changed its keys before every attempt. Nothing was
 * written.
 */
public final class WriteConflictException extends PharosException {
    private static final long serialVersionUID = 1;

    private final transient List<Bytes> keys;

    public WriteConflictException(Collection<Bytes> keys, int attempts) {
        super("the update failed after " + attempts + " attempts, because other clients kept modifying " + keys);
        this.keys = List.copyOf(keys);
    }

    /** Returns the keys that other clients had modified at the last attempt. */
    public List<Bytes> conflictingKeys() {
        return keys;
    }
}
