/**
 * <b>What lives here.</b> The memory limit for incomplete messages: {@link dev.pharos.server.receive.ReceiveBudget}.
 * All client connections share one budget, and all peer connections another. Also what is recorded about connections
 * that are silent or repeat invalid requests.
 *
 * <p><b>Where it stands.</b> Below everything that reads from sockets. Each connection reports to its
 * {@link dev.pharos.server.receive.ReceiveAccount} how much it buffers. When the total is too large, the largest
 * connections are refused.
 *
 * <p><b>Thread.</b> An account belongs to the event loop of its connection; the budget is thread-safe.
 *
 * <p><b>May use.</b> {@code java.util} and Netty's channels.
 */
@NullMarked
package dev.pharos.server.receive;

import org.jspecify.annotations.NullMarked;
