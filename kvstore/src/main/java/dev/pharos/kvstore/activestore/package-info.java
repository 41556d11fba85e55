/**
 * The state of a member as a whole: {@link ActiveStore} holds the store in use and replaces it when a snapshot from
 * another member is installed. {@link MemberSnapshot} is a snapshot of the state for another member.
 *
 * <pre>
 *   kv          open: entries are applied to it, and readers read it
 *   kv.tmp      is filled from the database that came with the snapshot
 *   kv-INDEX    renamed: every start uses it from now on
 *               opened, and its leases are read
 *               published: new requests use it
 *   kv          closed and deleted when its readers are done
 * </pre>
 *
 * <p>Threads: the apply thread replaces the store, and the starting thread before that; any thread reads.
 */
@NullMarked
package dev.pharos.kvstore.activestore;

import org.jspecify.annotations.NullMarked;
