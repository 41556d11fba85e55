/**
 * JMH benchmarks of the other modules.
 *
 * <p>{@code docs/reference/performance.md} contains the results and explains what limits them.
 */
@NullMarked
package dev.pharos.benchmarks;

import org.jspecify.annotations.NullMarked;
