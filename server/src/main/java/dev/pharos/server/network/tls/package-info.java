/**
 * TLS for clients and peers: certificates that reload, the checks of the other side, and the handlers that encrypt a
 * connection. Start at {@link MemberTls}.
 *
 * <p>Threads: handshakes run on the threads {@code tls-handshake}, where they may read files and look up names. The
 * thread {@code tls-monitor} notices changed files. Handlers belong to their event loops.
 */
@NullMarked
package dev.pharos.server.network.tls;

import org.jspecify.annotations.NullMarked;
