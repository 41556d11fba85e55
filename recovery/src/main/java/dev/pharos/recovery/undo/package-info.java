/** Reads the recent history of a prefix from a running cluster, and reverts changes in it. */
@NullMarked
package dev.pharos.recovery.undo;

import org.jspecify.annotations.NullMarked;
