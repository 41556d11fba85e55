/**
 * Provides {@code DistributedLock}, {@code DistributedReadWriteLock} and {@code DistributedSemaphore}. An acquisition
 * returns a {@code LockHandle}. {@code ReentrantDistributedLock} implements the JDK's {@code Lock} interface.
 *
 * <p>The classes are thread-safe. Methods whose names end in {@code Async} don't block, and do not occupy a thread
 * while they wait.
 */
@NullMarked
package dev.pharos.recipes.lock;

import org.jspecify.annotations.NullMarked;
