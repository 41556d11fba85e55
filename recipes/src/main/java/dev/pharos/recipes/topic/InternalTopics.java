package dev.pharos.recipes.topic;

import dev.pharos.recipes.session.Session;
import dev.pharos.wire.Internal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalTopics {
    private InternalTopics() {}

    public static Supplier<CompletableFuture<?>> join(
            Topic topic, Session session, String group, TopicListener listener) {
        return topic.join(session, group, listener);
    }
}
