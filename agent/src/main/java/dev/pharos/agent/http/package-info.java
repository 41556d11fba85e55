/**
 * The agent's HTTP API: its health, its metrics, and the state of its registrations.
 *
 * <p>Threads: requests run on the threads {@code http}.
 */
@NullMarked
package dev.pharos.agent.http;

import org.jspecify.annotations.NullMarked;
