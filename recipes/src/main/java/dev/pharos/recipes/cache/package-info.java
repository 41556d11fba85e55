/**
 * {@code PrefixCache}: a local copy of all keys with a prefix, kept up to date by a watch.
 *
 * <pre>
 *   file --cold start--&gt; PrefixSnapshot --current state--&gt; PrefixSnapshot --changes--&gt; PrefixSnapshot ...
 *                        (old)                             (each of one revision, immutable)
 * </pre>
 *
 * <p>Threads: any thread may read, without a lock. Listeners are called on callback threads, one call at a time.
 */
@NullMarked
package dev.pharos.recipes.cache;

import org.jspecify.annotations.NullMarked;
