/**
 * The agent's HTTP API: registration, health and metrics.
 *
 * <p>Threads: requests run on the threads {@code http}.
 */
@NullMarked
package dev.pharos.agent.http;

import org.jspecify.annotations.NullMarked;
