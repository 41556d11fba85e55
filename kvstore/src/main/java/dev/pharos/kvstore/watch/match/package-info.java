/**
 * The index from keys to the watched ranges that contain them: a hash table for single keys, an interval tree for
 * prefixes and other ranges.
 *
 * <p>Threads: the thread that owns the index; nothing here is shared.
 */
@NullMarked
package dev.pharos.kvstore.watch.match;

import org.jspecify.annotations.NullMarked;
