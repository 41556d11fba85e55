/**
 * Calls and streams to the cluster, with connections, TLS, auth tokens and retries. {@link ClusterChannel} is the entry
 * point and explains the design.
 */
@NullMarked
package dev.pharos.client.internal.channel;

import org.jspecify.annotations.NullMarked;
