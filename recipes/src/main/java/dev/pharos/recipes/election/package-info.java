/**
 * Provides leader election. Candidates campaign in an {@code Election}, and the winner receives a {@code Leadership}.
 * {@code LeaderSelector} and {@code LeaderLatch} campaign in the background. A selector leads while its listener runs,
 * and a latch leads until it is closed. Both use a {@code BackgroundCampaign}, which has these states:
 *
 * <pre>
 *   idle --start--&gt; campaigns --elected--&gt; leads --listener returned, closed, or lost--&gt; resigned
 *     ^                ^                                                                  |
 *     +----------------+------------------------------------------------------------------+
 * </pre>
 *
 * <p>The classes are thread-safe. Listeners are called on callback threads. The listener of a {@code LeaderSelector}
 * may block for as long as the leadership lasts.
 */
@NullMarked
package dev.pharos.recipes.election;

import org.jspecify.annotations.NullMarked;
