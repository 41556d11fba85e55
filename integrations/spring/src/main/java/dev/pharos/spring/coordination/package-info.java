/**
 * Named locks, and the annotations that guard methods with a lock or a leader election.
 *
 * <p>The classes are thread-safe. A guarded method runs on the thread of its caller.
 */
@NullMarked
package dev.pharos.spring.coordination;

import org.jspecify.annotations.NullMarked;
