package dev.pharos.recipes;

import java.io.IOException;

/** Converts the objects in a queue or topic to bytes and back. An implementation must be thread-safe. */
public interface Codec<T> {
    /** Converts an object to bytes, for example with {@code ObjectMapper.writeValueAsBytes}. */
    byte[] encode(T value) throws IOException;

    /** Converts bytes to an object. An exception counts as a failure of the handler or listener. */
    T decode(byte[] bytes) throws IOException;
}
