/**
 * The value types of the library: entries and their positions, the hard state, memberships and their changes, messages
 * between members, snapshots, options, events.
 *
 * <p>The types mean the same as those of etcd's raftpb, so that members of both implementations understand each other.
 */
@NullMarked
package dev.pharos.raft.model;

import org.jspecify.annotations.NullMarked;
