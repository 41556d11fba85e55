/**
 * <b>What lives here.</b> The sockets of the etcd endpoint, with TLS and the pages for monitoring, and a plain TCP
 * forwarder.
 *
 * <p><b>Where it stands.</b> At the bottom. It knows nothing of etcd's calls.
 *
 * <p><b>Thread.</b> The event loop that it is given, or its own for the forwarder.
 *
 * <p><b>May use.</b> Netty and gRPC.
 */
@NullMarked
package dev.pharos.agent.listen;

import org.jspecify.annotations.NullMarked;
