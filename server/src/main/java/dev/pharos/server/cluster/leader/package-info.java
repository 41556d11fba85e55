/**
 * The tasks of a leader: automatic compaction, the version of the cluster, the comparison of the members' data, and the
 * leadership transfer at shutdown.
 */
@NullMarked
package dev.pharos.server.cluster.leader;

import org.jspecify.annotations.NullMarked;
