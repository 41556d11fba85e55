/** What a fleet of programs costs a cluster, and how soon changes reach them. */
@NullMarked
package dev.pharos.benchmarks.fleet;

import org.jspecify.annotations.NullMarked;
