/**
 * The alarms that members have raised: NOSPACE and CORRUPT.
 *
 * <p>{@code apply} raises and clears alarms by log entries, and rejects requests while one is active. The services and
 * health checks report them.
 *
 * <p>Threads: the apply thread changes {@link AlarmStore}; any thread reads.
 */
@NullMarked
package dev.pharos.kvstore.alarm;

import org.jspecify.annotations.NullMarked;
