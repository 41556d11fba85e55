/**
 * A small HTTP/1.1 server on Netty. {@link HttpConnection} reads the requests of a connection one after the other and
 * passes each as an {@link HttpServerExchange} to a {@link RequestHandler}, which responds immediately, later or in
 * parts.
 *
 * <pre>
 *   request head --- RequestHandler ---> ExchangeListener (parts of the body, its end, client gone)
 *                                            |
 *   next request <--- response ended and body read --- HttpServerExchange (complete response, or in parts)
 * </pre>
 *
 * <p>Threads: a connection and its exchanges belong to the event loop of the channel. Only a complete response may be
 * sent from other threads.
 */
@NullMarked
package dev.pharos.server.network.http;

import org.jspecify.annotations.NullMarked;
