/**
 * The agent's etcd endpoint: {@link dev.pharos.agent.proxy.EtcdProxy} gives each call to a view, a shared stream or the
 * cluster.
 *
 * <p>Threads: one event loop runs the listener, all calls and the connections to the cluster, so nothing needs a lock.
 */
@NullMarked
package dev.pharos.agent.proxy;

import org.jspecify.annotations.NullMarked;
