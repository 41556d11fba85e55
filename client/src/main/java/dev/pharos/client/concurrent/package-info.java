/**
 * Helpers for threads and futures: {@code Futures} waits for results, {@code CallbackDispatcher} runs user code outside
 * of the network thread.
 */
@NullMarked
package dev.pharos.client.concurrent;

import org.jspecify.annotations.NullMarked;
