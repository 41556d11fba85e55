/**
 * Locks by name, and the annotations that guard methods with a lock or a leadership.
 *
 * <p>Threads: thread-safe. A guarded method runs on the thread of its caller.
 */
@NullMarked
package dev.pharos.spring.coordination;

import org.jspecify.annotations.NullMarked;
