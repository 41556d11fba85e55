/**
 * The server's Prometheus metrics, with the names, types, labels and buckets of etcd, so that dashboards and alerts for
 * etcd work unchanged. {@link ServerMetrics} has one group per subject.
 */
@NullMarked
package dev.pharos.server.observation.metrics;

import org.jspecify.annotations.NullMarked;
