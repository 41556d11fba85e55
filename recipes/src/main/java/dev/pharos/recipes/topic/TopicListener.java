package dev.pharos.recipes.topic;

/**
 * A listener of a {@link Topic}. Its methods are called in order, one call at a time. A method may block, in which case
 * new messages wait in the store.
 */
@FunctionalInterface
public interface TopicListener {
    /**
     * Called for each message. If this method throws, the message is redelivered after a delay, before any later
     * message.
     */
    void onMessage(TopicMessage message) throws Exception;

    /** Called before the next message if some messages were deleted before they were delivered. */
    default void onGap(OffsetGap gap) {}

    /**
     * Called when the subscription ends because the client is closed or the session has ended. This method
     * is not called after the subscription is closed.
     */
    default void onEnd(Throwable reason) {}
}
