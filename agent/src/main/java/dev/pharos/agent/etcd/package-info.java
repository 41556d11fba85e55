/**
 * The agent's etcd endpoint. {@link EtcdProxy} answers each call from a local copy of a prefix or a shared watch, or
 * passes it to the cluster. {@link TcpGateway} is the plain TCP alternative.
 *
 * <p>Threads: one event loop runs the listener, all calls and the connections to the cluster, so nothing needs a lock.
 */
@NullMarked
package dev.pharos.agent.etcd;

import org.jspecify.annotations.NullMarked;
