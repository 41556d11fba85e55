/**
 * The gRPC services {@code Lock} and {@code Election}: two recipes that the server runs for its clients, on ordinary
 * keys.
 *
 * <pre>
 *   no lease ---granted---> enqueuing ---older keys---> waiting ---none older---> acquired
 *                              |                       |     ^
 *                              |                       +--+--+ one of them deleted: check again
 *                              +---none older---> acquired
 * </pre>
 *
 * <p>Each contender puts a key under a prefix; the oldest key by create revision holds the lock or leads. A contender
 * waits only for the key right before its own, so that a release wakes one contender and not all of them, and its own
 * key, so that it notices when its lease expires.
 *
 * <p>A lock is only as safe as its lease: a holder that was paused for longer than the TTL has lost the lock without
 * noticing. Guard writes that must not happen then with the create revision of the key, as a fencing token.
 *
 * <p>Threads: any; nothing blocks. The steps of a call run one at a time, on the threads that deliver the responses and
 * events.
 */
@NullMarked
package dev.pharos.server.api.locks;

import org.jspecify.annotations.NullMarked;
