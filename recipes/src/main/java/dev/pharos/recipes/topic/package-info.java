/**
 * {@code Topic}: publish and subscribe with stored messages. All subscribers get the same messages in the same order,
 * now or later.
 *
 * <pre>
 *   segment 7                        segment 8                 (closed by the one after it)
 *   | 1041 1042 1045 ... 2110 |      | 2113 2114 2120 ...  &lt;-- publish
 *       ^ oldest is deleted first          ^ offset of a group      ^ watch
 * </pre>
 *
 * <p>Threads: any thread may call. Listeners are called on callback threads, each with one message at a time.
 */
@NullMarked
package dev.pharos.recipes.topic;

import org.jspecify.annotations.NullMarked;
