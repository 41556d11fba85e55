/**
 * Probes for health checks: each {@code Probe} checks something once and returns the result.
 *
 * <p>The package {@code health} decides when probes run, and what follows from their results.
 *
 * <p>Threads: a probe runs on the calling thread, which may block and is interrupted after the timeout. One run at a
 * time.
 */
@NullMarked
package dev.pharos.discovery.health.probe;

import org.jspecify.annotations.NullMarked;
