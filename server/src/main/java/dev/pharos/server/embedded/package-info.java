/**
 * Embedded servers for tests and experiments. {@link LocalCluster} starts one or more real members inside a JVM.
 *
 * <p>Use these classes only on the thread that owns the cluster, unless a class documents otherwise.
 */
@NullMarked
package dev.pharos.server.embedded;

import org.jspecify.annotations.NullMarked;
