package dev.pharos.server.network.http;

import io.netty.buffer.ByteBuf;

/** Receives the events of one HTTP exchange, on the event loop of the connection. */
public interface ExchangeListener {
    /** Ignores all events; for requests whose body doesn't matter. */
    ExchangeListener IGNORING = new ExchangeListener() {};

    /** Received a part of the body. The buffer is valid only until this method returns. */
    default void onData(ByteBuf bytes) {}

    /** The request body is complete. */
    default void onEnd() {}

    /** The connection can accept more response data. */
    default void onWritable() {}

    /**
     * The client has closed its side of the connection. It may still read, so a response is sent if it comes. Not
     * called after the response has ended.
     */
    default void onDisconnect() {}
}
