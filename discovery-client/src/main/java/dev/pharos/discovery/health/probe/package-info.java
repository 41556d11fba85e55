/**
 * Probes for health checks: each {@code Probe} checks something once and returns the result.
 *
 * <p>The package {@code health} decides when probes run, and what follows from their results.
 *
 * <p>A probe runs on the calling thread and may block. The thread is interrupted after the timeout. Runs of the same
 * probe never overlap.
 */
@NullMarked
package dev.pharos.discovery.health.probe;

import org.jspecify.annotations.NullMarked;
