/**
 * The limits that keep one client from harming the others. A {@link HeapBudget} divides the heap of a process, a
 * {@link FairExecutor} its threads, and a {@link FairReadHandler} the time of an event loop.
 */
@NullMarked
package dev.pharos.runtime.budget;

import org.jspecify.annotations.NullMarked;
