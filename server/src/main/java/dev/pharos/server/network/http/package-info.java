/** A small HTTP/1.1 server on Netty. Start at {@link HttpConnection}. */
@NullMarked
package dev.pharos.server.network.http;

import org.jspecify.annotations.NullMarked;
