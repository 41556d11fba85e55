/**
 * <b>What lives here.</b> The agent's etcd endpoint: {@link dev.pharos.agent.proxy.EtcdProxy} gives each call to a
 * view, a shared stream or the cluster.
 *
 * <p><b>Where it stands.</b> Below the program, above {@code view} and {@code watch}.
 *
 * <p><b>Thread.</b> One event loop runs the listener, all calls and the connections to the cluster, so nothing needs a
 * lock.
 *
 * <p><b>May use.</b> {@code relay}, {@code view}, {@code watch}, {@code listen}, and the recipes.
 */
@NullMarked
package dev.pharos.agent.proxy;

import org.jspecify.annotations.NullMarked;
