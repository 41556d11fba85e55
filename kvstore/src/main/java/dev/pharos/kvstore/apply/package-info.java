/**
 * The execution of log entries. {@link KvStateMachine} receives them from the Raft library in order, and applies each
 * one to the store, the leases, the alarms and the cluster, with the same result on every member.
 *
 * <p>A command is an {@code InternalRaftRequest}, as in etcd's log, so the code uses the generated messages.
 *
 * <p>Threads: the apply thread. Read-only transactions run on any thread, on a published view.
 */
@NullMarked
package dev.pharos.kvstore.apply;

import org.jspecify.annotations.NullMarked;
