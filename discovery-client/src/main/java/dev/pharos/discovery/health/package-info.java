/**
 * Health checks: {@code HealthMonitor} runs them periodically and publishes changes.
 *
 * <pre>
 *   Probe --result--&gt; RiseFallFilter --per check--&gt; worst check --FlapDamper--&gt; listeners, HealthPublisher
 * </pre>
 *
 * <p>Threads: any may call. A check uses a thread only while its probe runs; listeners run on callback threads. {@code
 * RiseFallFilter} and {@code FlapDamper} are pure: results and time are passed in.
 */
@NullMarked
package dev.pharos.discovery.health;

import org.jspecify.annotations.NullMarked;
