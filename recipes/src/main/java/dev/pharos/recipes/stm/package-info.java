/**
 * {@code Stm}, software transactional memory: a function reads and writes keys, and all of it is committed as one
 * transaction.
 *
 * <pre>
 *   run the function: read keys, buffer writes --&gt; commit if no key has changed --&gt; done
 *     ^                                                 |
 *     +-------------------- conflict -------------------+
 * </pre>
 *
 * <p>Threads: the function runs on the calling thread, or on a callback thread, and its {@code Transaction} belongs to
 * that thread.
 */
@NullMarked
package dev.pharos.recipes.stm;

import org.jspecify.annotations.NullMarked;
