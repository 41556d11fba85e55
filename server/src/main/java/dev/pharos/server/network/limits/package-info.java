/**
 * The memory limit for incomplete messages: {@link ReceiveBudget}. All client connections
 * share one budget, and all peer connections another. Also what is recorded about connections that are silent or repeat
 * invalid requests.
 *
 * <p>Each connection reports to its {@link ReceiveAccount} how much it buffers. When the
 * total is too large, the largest connections are refused.
 *
 * <p>Threads: an account belongs to the event loop of its connection; the budget is thread-safe.
 */
@NullMarked
package dev.pharos.server.network.limits;

import org.jspecify.annotations.NullMarked;
