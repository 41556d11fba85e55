/**
 * The watches of a member. {@link WatchHub} is the entry point and explains the threads; {@link WatchEngine} explains
 * how events reach the watchers.
 */
@NullMarked
package dev.pharos.kvstore.watch;

import org.jspecify.annotations.NullMarked;
