/**
 * etcd's JSON gateway: each path under {@code /v3/} calls a gRPC method. The body of the request is the message in
 * JSON, and so is the response or error. Streams respond with one line per message, or with one frame over a WebSocket.
 *
 * <pre>
 *   HTTP request ----+                                    +--- HttpGatewayResponse
 *                    +--- GatewayCall --- io.grpc.Channel |
 *   WebSocket -------+         '------ GatewayResponse ---+--- WebSocketGatewayCall
 * </pre>
 *
 * <p>Threads: a call belongs to the event loop of its connection; gRPC's callbacks run on the same loop.
 */
@NullMarked
package dev.pharos.server.api.gateway;

import org.jspecify.annotations.NullMarked;
