/**
 * <b>What lives here.</b> The comparison of clusters: {@link dev.pharos.benchmarks.cluster.ClusterMain} starts Pharos
 * and etcd in turn, with three member processes on this machine, and runs the same loads against both.
 *
 * <p><b>Where it stands.</b> At the top. It uses the load generator in {@code load}.
 *
 * <p><b>Thread.</b> The main thread controls everything.
 *
 * <p><b>May use.</b> {@code load}, {@code wire}, gRPC, the JDK, {@code kvstore.datadir}.
 */
@NullMarked
package dev.pharos.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
