/** Counts the calls that fail or are delayed when something happens to an instance. */
@NullMarked
package dev.pharos.incidents;

import org.jspecify.annotations.NullMarked;
