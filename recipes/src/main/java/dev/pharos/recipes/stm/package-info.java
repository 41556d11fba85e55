/**
 * Provides {@code Stm}, software transactional memory. A function reads and writes keys, and its writes are committed
 * as one transaction.
 *
 * <pre>
 *   run the function: read keys, buffer writes --&gt; commit if no key has changed --&gt; done
 *     ^                                                 |
 *     +-------------------- conflict -------------------+
 * </pre>
 *
 * <p>The function runs on the calling thread or, with {@code runAsync}, on a callback thread. Only that thread may use
 * the {@code Transaction}.
 */
@NullMarked
package dev.pharos.recipes.stm;

import org.jspecify.annotations.NullMarked;
