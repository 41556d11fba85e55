/**
 * <b>What lives here.</b> Measurements of service discovery: how soon clients see that instances register and leave,
 * and what a very large service costs them.
 *
 * <p><b>Where it stands.</b> At the top, next to the other measurements.
 *
 * <p><b>Thread.</b> The main thread.
 *
 * <p><b>May use.</b> The discovery client, and {@code load} for options.
 */
@NullMarked
package dev.pharos.benchmarks.discovery;

import org.jspecify.annotations.NullMarked;
