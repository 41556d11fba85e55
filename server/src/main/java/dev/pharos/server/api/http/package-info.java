/**
 * The server's HTTP/1.1 endpoints: {@link HttpRouter} routes requests to the monitoring pages
 * and the JSON gateway, after checking the host and origin.
 *
 * <p>The entry point of {@code http}. The server creates a router for each kind of listener and passes its {@code
 * pipeline} to {@code listen}.
 *
 * <p>Threads: routers are immutable. Requests run on the event loops of their connections; slow pages are written on
 * the executor that the server provides.
 */
@NullMarked
package dev.pharos.server.api.http;

import org.jspecify.annotations.NullMarked;
