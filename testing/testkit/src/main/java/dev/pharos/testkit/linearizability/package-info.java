/**
 * The linearizability checker: {@link LinearizabilityChecker} searches for an order of the operations that respects
 * real time and that a {@link SequentialModel} accepts.
 *
 * <p>The algorithm is that of Wing and Gong (Testing and Verifying Concurrent Objects, 1993) with the cache of failed
 * configurations and the linked list of Lowe (Testing for Linearizability, 2017). Independent parts of a history are
 * checked separately (Horn and Kroening, Faster Linearizability Checking via P-compositionality, 2015).
 *
 * <pre>
 *   OperationHistory -- SequentialModel.partition --&gt; parts -- PartLayout --&gt; LinearizationSearch
 *                                                                                     |
 *       PendingList  LinearizedSet  FailedConfigurations  DeadEndDetector  -- used by --+--&gt; LinearizabilityResult
 * </pre>
 *
 * <p>All shortcuts of the search are correct for the same reason. Of all valid orders of a history, consider those that
 * use the <i>fewest</i> operations with an unknown outcome. The search may skip every step that none of these orders
 * needs:
 *
 * <ul>
 *   <li>A read-only operation that is legal is placed at once, without trying alternatives. Moving it to the front of
 *     an order doesn't affect the other operations.
 *   <li>An unknown operation that changes nothing, or whose effect the next operation overwrites, is not part of such
 *     an order. If it could also follow the next completed operation, it is placed after it.
 *   <li>Unknown operations with equal inputs are interchangeable, because none of them returns. The one that was
 *     invoked first is used first.
 *   <li>A configuration is abandoned if another one has failed that has the same completed operations, the same state
 *     and fewer unknown operations.
 * </ul>
 *
 * <p>The search also backtracks as soon as a value is overwritten that a pending operation must still observe and that
 * no remaining operation can write again ({@code DeadEndDetector}). It doesn't wait for the return of the pending
 * operation.
 *
 * <p>Proof that the search doesn't miss a valid order: assume that it abandons configurations from which such an order
 * continues, and consider the first of them. The search skipped the next step of that order for one of two reasons.
 * Either there is an order with fewer unknown operations, which is impossible. Or the search abandoned an earlier
 * configuration from which such an order also continues, but then this one was not the first.
 *
 * <p>Below {@code models}, which implement {@code SequentialModel}, and below the tests.
 *
 * <p>Threads: a checker contains only its model and its budget. Threads may share it if they may share these.
 * Everything else exists for one call of {@code check}, on the caller's thread.
 */
@NullMarked
package dev.pharos.testkit.linearizability;

import org.jspecify.annotations.NullMarked;
