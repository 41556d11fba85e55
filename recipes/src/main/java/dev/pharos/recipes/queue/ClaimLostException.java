package dev.pharos.recipes.queue;

import dev.pharos.client.model.PharosException;

/**
 * Thrown when a consumer no longer has its claim on an item, because another consumer has claimed the item, or because
 * the item was acknowledged or released. The requested operation was not executed.
 */
public final class ClaimLostException extends PharosException {
    private static final long serialVersionUID = 1;

    ClaimLostException(String item) {
        super("this consumer no longer has the claim on item " + item);
    }
}
