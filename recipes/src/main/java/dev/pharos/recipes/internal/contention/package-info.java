/**
 * The fair queue that locks and elections are built on: contenders wait in a {@code ContenderQueue}, and the first one
 * gets a {@code HeadPosition}.
 *
 * <pre>
 *   enter --key written--&gt; waits for its predecessor --it is gone--&gt; HeadPosition --release--&gt; gone
 *     |                       |
 *     +-----------------------+--cancelled, failed, session lost--&gt; deletes its key --&gt; gone
 * </pre>
 *
 * <p>Threads: any thread may call. Only {@code WaitLimit} blocks; a waiting contender uses no thread.
 */
@NullMarked
package dev.pharos.recipes.internal.contention;

import org.jspecify.annotations.NullMarked;
