/**
 * The comparison of clusters: {@link ClusterMain} starts Pharos and etcd in turn, with three member processes on this
 * machine, and runs the same loads against both.
 */
@NullMarked
package dev.pharos.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
