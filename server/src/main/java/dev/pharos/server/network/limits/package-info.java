/**
 * The memory limit for incomplete messages, and the record of how long a connection has been silent. All client
 * connections share one {@link ReceiveBudget}, and all peer connections another.
 */
@NullMarked
package dev.pharos.server.network.limits;

import org.jspecify.annotations.NullMarked;
