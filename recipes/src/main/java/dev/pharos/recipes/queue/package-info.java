/**
 * {@code WorkQueue}: a distributed work queue that hands each item to one consumer at a time, until it is acknowledged.
 *
 * <pre>
 *   add --&gt; waiting --poll--&gt; claimed --ack--&gt; gone
 *    |        ^  ^              | | |
 *    |        |  +--released----+ | +--failed too often--&gt; dead letter --requeue--&gt; waiting
 *    |        |  +--lease lost----+ |
 *    +--&gt; delayed &lt;--failed, retryAfter--+
 * </pre>
 *
 * <p>Threads: any thread may call. Pending calls use no thread; handlers run on callback threads.
 */
@NullMarked
package dev.pharos.recipes.queue;

import org.jspecify.annotations.NullMarked;
