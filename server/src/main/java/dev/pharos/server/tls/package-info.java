/**
 * <b>What lives here.</b> TLS for clients and peers: certificates that reload, the checks of the other side, and the
 * handlers that encrypt a connection. Start at {@link dev.pharos.server.tls.MemberTls}.
 *
 * <p><b>Where it stands.</b> Below the listeners and the connections to peers. The code behind them only sees the TLS
 * session of a connection.
 *
 * <p><b>Thread.</b> Handshakes run on the threads {@code tls-handshake}, where they may read files and look up names.
 * The thread {@code tls-monitor} notices changed files. Handlers belong to their event loops.
 *
 * <p><b>May use.</b> {@code config}, {@code logging}, {@code metrics}, {@code receive}, Netty and Bouncy Castle.
 */
@NullMarked
package dev.pharos.server.tls;

import org.jspecify.annotations.NullMarked;
