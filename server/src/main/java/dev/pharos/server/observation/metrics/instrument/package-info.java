/**
 * Counters, gauges and histograms with cheap updates, and the {@link
 * MetricRegistry} that writes them in the Prometheus text format, with numbers
 * formatted as by Go's client library. Prometheus' own Java library can't be used: it rejects gauges whose names end in
 * {@code _total} and appends that suffix to every counter, but etcd has both.
 *
 * <p>Threads: thread-safe. Updating an instrument takes no lock and allocates nothing. Finding a child by its label
 * values does, so callers should look up children once and keep them.
 */
@NullMarked
package dev.pharos.server.observation.metrics.instrument;

import org.jspecify.annotations.NullMarked;
