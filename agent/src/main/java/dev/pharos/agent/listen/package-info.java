/**
 * The sockets of the etcd endpoint, with TLS and the pages for monitoring, and a plain TCP forwarder.
 *
 * <p>Threads: the event loop that it is given, or its own for the forwarder.
 */
@NullMarked
package dev.pharos.agent.listen;

import org.jspecify.annotations.NullMarked;
