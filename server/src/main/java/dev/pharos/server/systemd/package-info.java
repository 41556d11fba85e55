/**
 * {@link dev.pharos.server.systemd.ServiceNotifier} tells systemd when this process is ready and when it stops.
 *
 * <p>Threads: the caller's thread, which waits for a moment, and a short-lived thread of Netty.
 */
@NullMarked
package dev.pharos.server.systemd;

import org.jspecify.annotations.NullMarked;
