/**
 * Retries for calls to the store when servers fail or responses are lost. {@code RetryingCall} repeats an idempotent
 * call until it succeeds. {@code RetryingCommitter} commits transactions that must not be applied twice, and finds out
 * whether a transaction without a response was applied:
 *
 * <pre>
 *   send --response---------------------------------------------&gt; applied, or its conditions failed
 *     ^  --failed--&gt; settle the fence, look for the token --found--&gt; applied
 *     +---------------- not found ------------------+
 * </pre>
 *
 * <p>{@code WriteFence} keeps a request that got no response from being applied later.
 *
 * <p>{@code RetryBackoff} is the exponential backoff between attempts, and {@code Timeouts} has the timeout arithmetic.
 *
 * <p>Threads: any thread may call. Only {@code Timeouts} blocks.
 */
@NullMarked
package dev.pharos.recipes.internal.retry;

import org.jspecify.annotations.NullMarked;
