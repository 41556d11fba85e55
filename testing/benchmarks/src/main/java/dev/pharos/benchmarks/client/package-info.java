/**
 * <b>What lives here.</b> Measurements of the client's own resource use: {@link dev.pharos.benchmarks.client.LeaseMain}
 * keeps many leases alive, {@link dev.pharos.benchmarks.client.WatcherMain} watches one key many times.
 *
 * <p><b>Where it stands.</b> At the top, next to {@code compare}. Nothing uses it.
 *
 * <p><b>Thread.</b> The main thread starts and measures everything.
 *
 * <p><b>May use.</b> The client, and {@code load} for options and resource use.
 */
@NullMarked
package dev.pharos.benchmarks.client;

import org.jspecify.annotations.NullMarked;
