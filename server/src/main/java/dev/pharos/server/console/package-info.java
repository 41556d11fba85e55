/**
 * <b>What lives here.</b> The HTTP side of the web console: {@link dev.pharos.server.console.WebConsole} serves its
 * files, sessions and data under {@code /ui/}, and Prometheus' discovery under {@code /sd/}.
 *
 * <p><b>Where it stands.</b> Beside the JSON gateway, on the HTTP listeners for clients. All changes pass through that
 * gateway. Reads don't, so they are authorized and audited here.
 *
 * <p><b>Thread.</b> The event loop of a connection owns its request. Pages are rendered on {@code console-read}, and
 * for open streams on {@code console-streams}. Targets for Prometheus are listed on {@code console-prometheus}.
 *
 * <p><b>May use.</b> {@code console.page}, {@code console.cluster}, {@code auth}, {@code config}, {@code logging},
 * {@code http.exchange}, {@code http.gateway}, {@code peer.client}.
 */
@NullMarked
package dev.pharos.server.console;

import org.jspecify.annotations.NullMarked;
