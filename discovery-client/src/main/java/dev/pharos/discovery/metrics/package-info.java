/**
 * Metrics of the discovery client. {@link DiscoveryMetrics} receives the metrics, and has implementations for
 * Dropwizard and Micrometer. Both libraries are optional, because an implementation is loaded only when the application
 * instantiates it. {@link DiscoveryHealth} provides the same data for a health page.
 */
@NullMarked
package dev.pharos.discovery.metrics;

import org.jspecify.annotations.NullMarked;
