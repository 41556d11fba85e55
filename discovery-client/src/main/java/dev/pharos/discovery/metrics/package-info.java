/**
 * {@link DiscoveryMetrics}, which receives the discovery client's metrics, with implementations for Dropwizard and
 * Micrometer. Both libraries are optional: a class that needs one is only loaded when the application creates an object
 * of it. {@link DiscoveryHealth} has the same data for a health page.
 */
@NullMarked
package dev.pharos.discovery.metrics;

import org.jspecify.annotations.NullMarked;
