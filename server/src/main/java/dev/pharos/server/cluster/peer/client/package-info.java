/**
 * {@link PeerClient}, the HTTP client for other members' peer URLs: it fetches the member
 * list and versions, and sends the leader what only the leader can do.
 *
 * <p>The counterpart of {@code peer} and {@code peer.handler}. Used when a member starts, and later by the services and
 * the cluster version monitor.
 *
 * <p>Threads: any; futures complete on the client's own threads.
 */
@NullMarked
package dev.pharos.server.cluster.peer.client;

import org.jspecify.annotations.NullMarked;
