/**
 * {@code DistributedLock}, {@code DistributedReadWriteLock} and {@code DistributedSemaphore}, and the {@code
 * LockHandle} that each of them returns. {@code ReentrantDistributedLock} has the JDK's interface.
 *
 * <p>Threads: any thread may call. Methods whose names end in {@code Async} don't block, and a waiting call uses no
 * thread.
 */
@NullMarked
package dev.pharos.recipes.lock;

import org.jspecify.annotations.NullMarked;
