/**
 * {@code Session}: a lease that the client renews while the program runs, and {@code PersistentKey}, a key that exists
 * as long.
 *
 * <pre>
 *   open:            lease --lost--&gt; ended
 *   openRecovering:  no lease --granted--&gt; lease --lost--&gt; no lease
 * </pre>
 *
 * <p>Recipes bind to a session whatever must disappear when its owner dies.
 *
 * <p>Threads: any thread may call. Listeners are called on callback threads, one call at a time.
 */
@NullMarked
package dev.pharos.recipes.session;

import org.jspecify.annotations.NullMarked;
