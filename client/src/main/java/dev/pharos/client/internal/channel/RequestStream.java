package dev.pharos.client.internal.channel;

import java.net.SocketAddress;
import java.util.Optional;

/** The sending side of a stream. Thread-safe. Requests that are sent before the stream is connected are buffered. */
public interface RequestStream<Q> extends AutoCloseable {
    void send(Q request);

    /** Tells the server that no more requests follow. */
    void halfClose();

    /** Requests this many more responses. Without it, none are delivered. */
    void request(int messages);

    /** Cancels the stream. The listener gets this as a failure. */
    @Override
    void close();

    /** Cancels the stream because the server is unresponsive, and makes the next stream use another connection. */
    void failOver();

    /** Returns this end of the stream's connection, once a response has arrived. */
    default Optional<SocketAddress> localAddress() {
        return Optional.empty();
    }
}
