/**
 * <b>What lives here.</b> The network listeners: {@link dev.pharos.server.listen.ListenerGroup} binds addresses and
 * serves gRPC, HTTP/1.1 or both on each. The first bytes of a connection show its protocol:
 *
 * <pre>
 *   accepted --- complete HTTP/2 preface ---------> gRPC's handlers
 *       |
 *       +------- any byte that differs from it ---> the installed HTTP/1.1 handlers
 *       |
 *       +------- still unclear after a timeout ---> closed
 * </pre>
 *
 * <p><b>Where it stands.</b> Near the top. It receives the services and handlers, and doesn't know what they do.
 *
 * <p><b>Thread.</b> A connection belongs to one event loop. Listeners are started and stopped by the code that
 * assembles the server, on one thread at a time.
 *
 * <p><b>May use.</b> {@code tls}, {@code logging}, {@code receive}, gRPC and Netty, {@code java.lang},
 * {@code java.util}, {@code java.net}, {@code java.nio.file}.
 */
@NullMarked
package dev.pharos.server.listen;

import org.jspecify.annotations.NullMarked;
