/**
 * <b>What lives here.</b> The state of a member as a whole: {@link dev.pharos.kvstore.activestore.ActiveStore} holds
 * the store in use and replaces it when a snapshot from another member is installed.
 * {@link dev.pharos.kvstore.activestore.MemberSnapshot} is a snapshot of the state for another member.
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
 * <p><b>Where it stands.</b> Above the store and the state besides the keys, below the operations, which get the active
 * store for each request.
 *
 * <p><b>Thread.</b> The apply thread replaces the store, and the starting thread before that; any thread reads.
 *
 * <p><b>May use.</b> {@code v2store}, {@code auth}, {@code model}, {@code failpoint}, {@code backend}, {@code alarm},
 * {@code cluster}, {@code lease}, {@code mvcc}, {@code apply}, {@code backup}, {@code datadir}, {@code raft}'s model
 * and state machine, {@code wire}'s values.
 */
@NullMarked
package dev.pharos.kvstore.activestore;

import org.jspecify.annotations.NullMarked;
