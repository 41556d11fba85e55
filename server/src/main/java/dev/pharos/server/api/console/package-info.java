/**
 * The HTTP side of the web console: {@link WebConsole} serves its files, sessions and data
 * under {@code /ui/}, and Prometheus' discovery under {@code /sd/}.
 *
 * <p>All changes pass through that gateway. Reads don't, so they are authorized and audited here.
 *
 * <p>Threads: the event loop of a connection owns its request. Pages are rendered on {@code console-read}, and for open
 * streams on {@code console-streams}. Targets for Prometheus are listed on {@code console-prometheus}.
 */
@NullMarked
package dev.pharos.server.api.console;

import org.jspecify.annotations.NullMarked;
