/**
 * The server's log: {@link ServerLog} writes etcd's two log formats, and {@link JulBridge} redirects the messages of
 * libraries to it.
 */
@NullMarked
package dev.pharos.server.observation.log;

import org.jspecify.annotations.NullMarked;
