/** A running member: {@link RaftNode}, which explains the design and the threads, and the four actors behind it. */
@NullMarked
package dev.pharos.raft.node;

import org.jspecify.annotations.NullMarked;
