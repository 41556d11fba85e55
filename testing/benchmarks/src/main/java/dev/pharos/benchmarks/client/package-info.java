/**
 * Measurements of the client's own resource use: {@link LeaseMain} keeps many leases alive, {@link WatcherMain} watches
 * one key many times.
 *
 * <p>Threads: the main thread starts and measures everything.
 */
@NullMarked
package dev.pharos.benchmarks.client;

import org.jspecify.annotations.NullMarked;
