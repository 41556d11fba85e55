/**
 * The network listeners: {@link ListenerGroup} binds addresses and serves gRPC, HTTP/1.1 or both on each. The first
 * bytes of a connection show its protocol:
 *
 * <pre>
 *   accepted --- complete HTTP/2 preface ---------> gRPC's handlers
 *       |
 *       +------- any byte that differs from it ---> the installed HTTP/1.1 handlers
 *       |
 *       +------- still unclear after a timeout ---> closed
 * </pre>
 *
 * <p>Threads: a connection belongs to one event loop. Listeners are started and stopped by the code that assembles the
 * server, on one thread at a time.
 */
@NullMarked
package dev.pharos.server.network;

import org.jspecify.annotations.NullMarked;
