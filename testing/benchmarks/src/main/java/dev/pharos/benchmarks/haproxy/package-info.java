/**
 * <b>What lives here.</b> Measurements of {@code haproxy-template}: its resource use with very many services, and how
 * soon and how smoothly a real HAProxy follows the registry.
 *
 * <p><b>Where it stands.</b> At the top, next to the other measurements.
 *
 * <p><b>Thread.</b> The main thread. Web servers have their own threads.
 *
 * <p><b>May use.</b> The HAProxy generator, the discovery client, and {@code load} for options and latencies.
 */
@NullMarked
package dev.pharos.benchmarks.haproxy;

import org.jspecify.annotations.NullMarked;
