/**
 * Provides recipes that let processes wait for each other: {@code DistributedBarrier},
 * {@code DistributedCountDownLatch} and {@code DistributedDoubleBarrier}. A participant of a double barrier has the
 * following states:
 *
 * <pre>
 *   outside --enter--&gt; waiting --group is complete--&gt; inside --leave, all have left--&gt; outside
 *                         |
 *                         +--gave up, session lost--&gt; outside
 * </pre>
 *
 * <p>The classes are thread-safe. Asynchronous waiting does not occupy a thread.
 */
@NullMarked
package dev.pharos.recipes.barrier;

import org.jspecify.annotations.NullMarked;
