/**
 * What all parts of the etcd endpoint share: a call of a local client, its identity, and the way to the cluster.
 *
 * <p>Threads: the event loop of the endpoint's client owns everything.
 */
@NullMarked
package dev.pharos.agent.relay;

import org.jspecify.annotations.NullMarked;
