/** A measurement of what it costs a member to import the snapshot of another member. */
@NullMarked
package dev.pharos.benchmarks.snapshot;

import org.jspecify.annotations.NullMarked;
