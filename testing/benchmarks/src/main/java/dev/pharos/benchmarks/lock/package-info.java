/** A measurement of the time that a distributed lock needs to pass from one owner to the next. */
@NullMarked
package dev.pharos.benchmarks.lock;

import org.jspecify.annotations.NullMarked;
