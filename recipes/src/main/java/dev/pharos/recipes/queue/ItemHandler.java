package dev.pharos.recipes.queue;

/** Processes an item of a {@link WorkQueue}. */
@FunctionalInterface
public interface ItemHandler {
    /**
     * Processes an item, and may block. If this method returns normally, the item is acknowledged, unless the handler
     * has already ended the claim. If this method throws, the attempt fails, with the exception as the reason.
     */
    void handle(ClaimedItem claim) throws Exception;
}
