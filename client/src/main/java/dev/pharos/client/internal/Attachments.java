package dev.pharos.client.internal;

import dev.pharos.client.model.Subscription;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The state that higher layers keep for an object such as a client, with one value of each class. Thread-safe. */
public final class Attachments {
    private final Map<Class<?>, Object> values = new ConcurrentHashMap<>();

    /** Returns the value, and creates it on first use. The factory must not use these attachments. */
    public <T> T get(Class<T> type, Supplier<T> factory) {
        return type.cast(values.computeIfAbsent(type, first -> factory.get()));
    }

    public <T> Optional<T> find(Class<T> type) {
        return Optional.ofNullable(type.cast(values.get(type)));
    }

    /** Closes the values that are subscriptions. */
    public void close() {
        for (Object value : values.values()) {
            if (value instanceof Subscription subscription) {
                subscription.close();
            }
        }
    }
}
