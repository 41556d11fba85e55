/**
 * How a member starts: the first members of a new cluster, joining a running one, the Raft node with its options, and
 * the checks that prevent a start that would lose or mix data.
 */
@NullMarked
package dev.pharos.server.cluster.bootstrap;

import org.jspecify.annotations.NullMarked;
