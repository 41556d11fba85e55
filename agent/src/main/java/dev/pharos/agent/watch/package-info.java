/**
 * <b>What lives here.</b> The watches of local clients. Equal watches share one {@link
 * dev.pharos.agent.watch.WatchFeed}, and each has its own position in it.
 *
 * <p><b>Where it stands.</b> Below {@code proxy}, which passes it the watch streams.
 *
 * <p><b>Thread.</b> The event loop of the endpoint owns everything.
 *
 * <p><b>May use.</b> {@code relay}.
 */
@NullMarked
package dev.pharos.agent.watch;

import org.jspecify.annotations.NullMarked;
