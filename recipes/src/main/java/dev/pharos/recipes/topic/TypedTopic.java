package dev.pharos.recipes.topic;

import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.Codec;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;

/** A {@link Topic} whose messages are objects. Obtain one from {@link Topic#withCodec}. This class is thread-safe. */
public final class TypedTopic<T> {
    private final Topic topic;
    private final Codec<T> codec;

    /** Receives an object, with the contract of {@link TopicListener#onMessage}. */
    @FunctionalInterface
    public interface Listener<T> {
        void onMessage(T value, TopicMessage message) throws Exception;
    }

    TypedTopic(Topic topic, Codec<T> codec) {
        this.topic = topic;
        this.codec = codec;
    }

    /** Publishes an object, and returns its offset; see {@link Topic#publish(String)}. */
    public long publish(T value) {
        try {
            return topic.publish(Bytes.copyOf(codec.encode(value)));
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    "cannot encode a value for " + topic + ": " + failure.getMessage(), failure);
        }
    }

    /** Subscribes without a group; see {@link Topic#subscribe(StartPosition, TopicListener)}. */
    public Subscription subscribe(StartPosition start, Listener<? super T> listener) {
        return topic.subscribe(start, decoding(listener));
    }

    /** Subscribes as a member of a group; see {@link Topic#subscribe(Session, String, TopicListener)}. */
    public Subscription subscribe(Session session, String group, Listener<? super T> listener) {
        return topic.subscribe(session, group, decoding(listener));
    }

    private TopicListener decoding(Listener<? super T> listener) {
        return message -> listener.onMessage(codec.decode(message.value().toByteArray()), message);
    }

    /** Returns the underlying topic, which has the retention and the groups. */
    public Topic topic() {
        return topic;
    }

    @Override
    public String toString() {
        return "TypedTopic of " + topic;
    }
}
