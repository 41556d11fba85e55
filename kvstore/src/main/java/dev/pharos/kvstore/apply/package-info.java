/**
 * <b>What lives here.</b> The execution of log entries. {@link dev.pharos.kvstore.apply.KvStateMachine} receives them
 * from the Raft library in order, and applies each one to the store, the leases, the alarms and the cluster, with the
 * same result on every member.
 *
 * <p><b>Where it stands.</b> Above the replicated state, which only this package changes. A command is an
 * {@code InternalRaftRequest}, as in etcd's log, so the code uses the generated messages.
 *
 * <p><b>Thread.</b> The apply thread. Read-only transactions run on any thread, on a published view.
 *
 * <p><b>May use.</b> {@code v2store}, {@code auth}, {@code model}, {@code validation}, {@code mvcc}, {@code backend},
 * {@code lease}, {@code alarm}, {@code cluster}, {@code failpoint}, {@code raft}'s ports.
 */
@NullMarked
package dev.pharos.kvstore.apply;

import org.jspecify.annotations.NullMarked;
