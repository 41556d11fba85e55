/**
 * Measurements of the client's own resource use: {@link dev.pharos.benchmarks.client.LeaseMain} keeps many leases
 * alive, {@link dev.pharos.benchmarks.client.WatcherMain} watches one key many times.
 *
 * <p>Threads: the main thread starts and measures everything.
 */
@NullMarked
package dev.pharos.benchmarks.client;

import org.jspecify.annotations.NullMarked;
