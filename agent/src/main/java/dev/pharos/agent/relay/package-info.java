/**
 * <b>What lives here.</b> What all parts of the etcd endpoint share: a call of a local client, its identity, and the
 * way to the cluster.
 *
 * <p><b>Where it stands.</b> At the bottom of the endpoint.
 *
 * <p><b>Thread.</b> The event loop of the endpoint's client owns everything.
 *
 * <p><b>May use.</b> The client, and gRPC.
 */
@NullMarked
package dev.pharos.agent.relay;

import org.jspecify.annotations.NullMarked;
