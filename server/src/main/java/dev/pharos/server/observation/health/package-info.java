/**
 * The health endpoints: {@code /health}, {@code /livez} and {@code /readyz} with their single checks, and {@code
 * /version}. They read the state of the member from a {@link MemberHealthSource} and
 * report the results of checks to a {@link HealthListener}.
 *
 * <p>Threads: thread-safe; nothing here is mutable. Checks start on event loops and complete asynchronously.
 */
@NullMarked
package dev.pharos.server.observation.health;

import org.jspecify.annotations.NullMarked;
