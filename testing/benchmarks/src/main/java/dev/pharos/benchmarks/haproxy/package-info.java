/**
 * Measurements of {@code haproxy-template}: its resource use with very many services, and how soon and how smoothly a
 * real HAProxy follows the registry.
 *
 * <p>Threads: the main thread. Web servers have their own threads.
 */
@NullMarked
package dev.pharos.benchmarks.haproxy;

import org.jspecify.annotations.NullMarked;
