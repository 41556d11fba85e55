/**
 * <b>What lives here.</b> The server's Prometheus metrics, with the names, types, labels and buckets of etcd, so that
 * dashboards and alerts for etcd work unchanged. {@link dev.pharos.server.metrics.ServerMetrics} has one group per
 * subject.
 *
 * <p>Groups expose their instruments as final fields, because an accessor for each would double the code. Counters and
 * histograms are updated where the event happens; gauges are set, or read from a source that the server provides at
 * startup. Metrics of features that Pharos doesn't have (the phases of etcd's storage engine, its proxy) stay 0.
 *
 * <p><b>Where it stands.</b> Near the bottom: components receive their group and update it. Each server has its own
 * {@code ServerMetrics}; nothing is global.
 *
 * <p><b>Thread.</b> Thread-safe.
 *
 * <p><b>May use.</b> {@code config}, {@code metrics.instrument}, {@code io.grpc}, {@code java.lang}, {@code java.io},
 * {@code java.nio}, {@code java.time}, {@code java.util}.
 */
@NullMarked
package dev.pharos.server.metrics;

import org.jspecify.annotations.NullMarked;
