/**
 * The server's HTTP/1.1 endpoints: {@link HttpRouter} routes requests to the monitoring pages, the JSON gateway, the v2
 * API and the console, after {@link HttpAccessPolicy} has checked the host and the origin.
 */
@NullMarked
package dev.pharos.server.api.http;

import org.jspecify.annotations.NullMarked;
