/**
 * Recipes for programs that wait for each other: {@code DistributedBarrier}, {@code DistributedDoubleBarrier}, where a
 * group starts and ends together, and {@code DistributedCountDownLatch}.
 *
 * <pre>
 *   outside --enter--&gt; waiting --group is complete--&gt; inside --leave, all have left--&gt; outside
 *                         |
 *                         +--gave up, session lost--&gt; outside
 * </pre>
 *
 * <p>Threads: any thread may call. Asynchronous waiting uses no thread.
 */
@NullMarked
package dev.pharos.recipes.barrier;

import org.jspecify.annotations.NullMarked;
