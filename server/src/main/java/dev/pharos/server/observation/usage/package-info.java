/** Counts what users, addresses and prefixes ask of this member, in bounded memory. Start at {@link TrafficMeter}. */
@NullMarked
package dev.pharos.server.observation.usage;

import org.jspecify.annotations.NullMarked;
