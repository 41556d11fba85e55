/**
 * <b>What lives here.</b> A measurement of the time that a distributed lock needs to pass from one owner to the next.
 *
 * <p><b>Where it stands.</b> Above {@code load}, whose options and latencies it uses.
 *
 * <p><b>Thread.</b> One for each contender.
 *
 * <p><b>May use.</b> {@code load}, the client and the recipes.
 */
@NullMarked
package dev.pharos.benchmarks.lock;

import org.jspecify.annotations.NullMarked;
