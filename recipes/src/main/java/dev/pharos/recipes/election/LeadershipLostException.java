package dev.pharos.recipes.election;

import dev.pharos.client.model.PharosException;

/** Thrown when a candidate is no longer the leader. Another candidate may be the leader. Nothing was written. */
public final class LeadershipLostException extends PharosException {
    private static final long serialVersionUID = 1;

    LeadershipLostException(String key) {
        super("the leadership is lost: " + key);
    }
}
