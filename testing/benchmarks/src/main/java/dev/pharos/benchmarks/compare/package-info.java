/**
 * The comparison with etcd: {@link CompareMain} starts each server in turn on this machine, runs the same loads against
 * both and prints the table of medians for {@code docs/reference/performance.md}.
 *
 * <p>Nothing uses it.
 *
 * <pre>
 *   CompareMain -- runs: A B B A --> Visit -- each load --> Row: value --> Results -- medians --> Report
 *                                      |
 *                                 RunningServer (own process, own fresh folder)
 * </pre>
 *
 * <p>Threads: the main thread, one load after the other. A comparison with an earlier build runs both servers at once,
 * with one thread for each, and ends in a {@link CpuRegressionReport}.
 */
@NullMarked
package dev.pharos.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
