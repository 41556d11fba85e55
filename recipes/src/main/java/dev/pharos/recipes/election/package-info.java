/**
 * Leader election: an {@code Election} with its candidates, and the {@code Leadership} of the winner. {@code
 * LeaderSelector} and {@code LeaderLatch} campaign in the background: the first leads while a listener works, the
 * second until it is closed. Both use a {@code BackgroundCampaign}:
 *
 * <pre>
 *   idle --start--&gt; campaigns --elected--&gt; leads --listener returned, closed, or lost--&gt; resigned
 *     ^                ^                                                                  |
 *     +----------------+------------------------------------------------------------------+
 * </pre>
 *
 * <p>Threads: any thread may call. Listeners are called on callback threads; that of a {@code LeaderSelector} may block
 * as long as the leadership lasts.
 */
@NullMarked
package dev.pharos.recipes.election;

import org.jspecify.annotations.NullMarked;
