/** The Raft protocol as a pure state machine, which the raft loop owns. {@link RaftCore} explains it. */
@NullMarked
package dev.pharos.raft.core;

import org.jspecify.annotations.NullMarked;
