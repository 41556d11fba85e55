/**
 * Implementations of the listeners that the store, the peer network and the operations declare. They turn reported
 * events into metrics and log lines.
 *
 * <p>Threads: each listener runs on the thread of the component that reports the event.
 */
@NullMarked
package dev.pharos.server.process.telemetry;

import org.jspecify.annotations.NullMarked;
