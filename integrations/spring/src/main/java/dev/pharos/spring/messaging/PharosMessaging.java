package dev.pharos.spring.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.app.Pharos;
import dev.pharos.recipes.Codec;
import dev.pharos.recipes.queue.TypedQueue;
import dev.pharos.recipes.topic.TypedTopic;
import java.io.IOException;
import java.lang.reflect.Type;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * Provides the application's queues and topics for objects. Strings and byte arrays are stored as they are. Other
 * objects are stored as JSON, with the application's Jackson mapper. This class is thread-safe.
 */
public final class PharosMessaging {
    private final Pharos pharos;
    private final BeanFactory beans;

    public PharosMessaging(Pharos pharos, BeanFactory beans) {
        this.pharos = pharos;
        this.beans = beans;
    }

    /** Returns a queue of this application. */
    public <T> TypedQueue<T> queue(String name, Class<T> type) {
        return pharos.queue(name).withCodec(codec(type));
    }

    /** Returns a topic of this application. */
    public <T> TypedTopic<T> topic(String name, Class<T> type) {
        return pharos.topic(name).withCodec(codec(type));
    }

    /** Returns the codec of a type, for example for a queue in a share or with other options. */
    public <T> Codec<T> codec(Class<T> type) {
        return codecOf(type);
    }

    // The type is that of T.
    @SuppressWarnings("unchecked")
    <T> Codec<T> codecOf(Type type) {
        if (type == String.class || type == byte[].class) {
            return (Codec<T>) new PlainCodec(type == String.class);
        }
        if (!ClassUtils.isPresent(
                "tools.jackson.databind.ObjectMapper", getClass().getClassLoader())) {
            throw new IllegalStateException(
                    "cannot convert " + type.getTypeName() + " without Jackson; add spring-boot-starter-json");
        }
        return new JsonCodec<>(beans, type);
    }

    private record PlainCodec(boolean isText) implements Codec<Object> {
        @Override
        public byte[] encode(Object value) {
            return isText ? ((String) value).getBytes(UTF_8) : (byte[]) value;
        }

        @Override
        public Object decode(byte[] bytes) {
            return isText ? new String(bytes, UTF_8) : bytes;
        }
    }

    /** Only this class needs Jackson. */
    private static final class JsonCodec<T> implements Codec<T> {
        private final ObjectMapper mapper;
        private final Type type;

        JsonCodec(BeanFactory beans, Type type) {
            this.mapper = beans.getBeanProvider(ObjectMapper.class)
                    .getIfAvailable(
                            () -> JsonMapper.builder().findAndAddModules().build());
            this.type = type;
        }

        @Override
        public byte[] encode(T value) throws IOException {
            return mapper.writeValueAsBytes(value);
        }

        @Override
        public T decode(byte[] bytes) throws IOException {
            return mapper.readValue(bytes, mapper.constructType(type));
        }
    }

    @Override
    public String toString() {
        return "PharosMessaging of " + pharos;
    }
}
