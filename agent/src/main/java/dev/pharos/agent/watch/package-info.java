/**
 * The watches of local clients. Equal watches share one {@link dev.pharos.agent.watch.WatchFeed}, and each has its own
 * position in it.
 *
 * <p>Threads: the event loop of the endpoint owns everything.
 */
@NullMarked
package dev.pharos.agent.watch;

import org.jspecify.annotations.NullMarked;
