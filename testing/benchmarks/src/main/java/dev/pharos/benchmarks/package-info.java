/**
 * JMH benchmarks of the other modules.
 *
 * <p>{@code docs/reference/performance.md} contains the main results.
 */
@NullMarked
package dev.pharos.benchmarks;

import org.jspecify.annotations.NullMarked;
