/**
 * {@link LocalCluster} starts one or more real members inside a JVM, for tests and experiments.
 *
 * <p>Threads: the thread that owns the cluster, unless a class says otherwise.
 */
@NullMarked
package dev.pharos.server.embedded;

import org.jspecify.annotations.NullMarked;
