/** Counts this member's traffic by user, address and prefix, in bounded memory. Start at {@link TrafficMeter}. */
@NullMarked
package dev.pharos.server.observation.usage;

import org.jspecify.annotations.NullMarked;
