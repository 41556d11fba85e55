/**
 * Health checks: {@code HealthMonitor} runs them periodically and publishes changes.
 *
 * <pre>
 *   Probe --result--&gt; RiseFallFilter --per check--&gt; worst check --FlapDamper--&gt; listeners, HealthPublisher
 * </pre>
 *
 * <p>Any thread may call these classes. A check uses a thread only while its probe runs. Listeners run on callback
 * threads. {@code RiseFallFilter} and {@code FlapDamper} do no I/O and read no clock, because results and time are
 * passed in.
 */
@NullMarked
package dev.pharos.discovery.health;

import org.jspecify.annotations.NullMarked;
