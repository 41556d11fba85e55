/**
 * Provides {@code Topic}, which implements publish-subscribe with stored messages. All subscribers receive the same
 * messages in the same order, including subscribers that join later.
 *
 * <pre>
 *   segment 7                        segment 8                 (closed by the one after it)
 *   | 1041 1042 1045 ... 2110 |      | 2113 2114 2120 ...  &lt;-- publish
 *       ^ oldest is deleted first          ^ offset of a group      ^ watch
 * </pre>
 *
 * <p>The classes are thread-safe. Listeners are called on callback threads, and each listener receives one message at a
 * time.
 */
@NullMarked
package dev.pharos.recipes.topic;

import org.jspecify.annotations.NullMarked;
