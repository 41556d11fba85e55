/**
 * The HTTP API that members offer each other beside Raft: renew a lease, get its remaining TTL, promote a learner, hash
 * the data, and check for a downgrade.
 *
 * <p>The server side of {@code peer.client}, above the operations. {@code peer} routes requests here.
 *
 * <p>Threads: the event loops; responses may be sent on the threads where operations complete.
 */
@NullMarked
package dev.pharos.server.peer.handler;

import org.jspecify.annotations.NullMarked;
