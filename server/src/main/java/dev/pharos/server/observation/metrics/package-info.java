/**
 * The server's Prometheus metrics, with the names, types, labels and buckets of etcd, so that dashboards and alerts for
 * etcd work unchanged. {@link ServerMetrics} has one group per subject.
 *
 * <p>Groups expose their instruments as final fields, because an accessor for each would double the code. Counters and
 * histograms are updated where the event happens; gauges are set, or read from a source that the server provides at
 * startup. Metrics of features that Pharos doesn't have (the phases of etcd's storage engine, its proxy) stay 0.
 */
@NullMarked
package dev.pharos.server.observation.metrics;

import org.jspecify.annotations.NullMarked;
