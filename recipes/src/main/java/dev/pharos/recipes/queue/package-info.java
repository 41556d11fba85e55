/** A distributed work queue that hands each item to one consumer at a time; see {@link WorkQueue}. */
@NullMarked
package dev.pharos.recipes.queue;

import org.jspecify.annotations.NullMarked;
