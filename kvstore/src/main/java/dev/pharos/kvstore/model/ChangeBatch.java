package dev.pharos.kvstore.model;

import java.util.List;

/**
 * A batch of key changes that became visible to readers at the same time.
 *
 * @param revision the store's revision after the batch
 * @param events ordered by revision and sub-revision; a revision is never split between batches
 */
public record ChangeBatch(long revision, List<Event> events) {
    /**
     * Receives the changes of the store, after readers can see them and the clients that made them have their
     * responses.
     */
    public interface ChangeBatchListener {
        /** Called on the apply thread, in order. Must not block. */
        void published(ChangeBatch batch);

        /**
         * A snapshot has replaced the whole store, which is now at this revision and visible to readers. Called on the
         * apply thread. Changes between the last batch and this revision are not reported, and may be compacted.
         */
        default void restored(long revision) {}
    }
}
