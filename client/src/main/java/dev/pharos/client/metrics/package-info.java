/**
 * {@link ClientMetrics}, the interface to which a client reports, and its implementations for Dropwizard and
 * Micrometer. Both libraries are optional; their classes are loaded only when the implementation is used.
 */
@NullMarked
package dev.pharos.client.metrics;

import org.jspecify.annotations.NullMarked;
