/**
 * The members of the cluster with their names and URLs, the cluster version and its downgrade, and the initial cluster
 * of the command line.
 *
 * <p>{@code apply} changes the state by log entries; the services and the HTTP API read it. The Raft library decides
 * which members vote; both change with the same entries.
 *
 * <p>Threads: the apply thread changes {@link ClusterStateStore}. The state that it publishes is immutable and
 * thread-safe.
 */
@NullMarked
package dev.pharos.kvstore.cluster;

import org.jspecify.annotations.NullMarked;
