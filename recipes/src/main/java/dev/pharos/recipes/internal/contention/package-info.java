/** The fair queue that locks and elections are built on; see {@link ContenderQueue}. */
@NullMarked
package dev.pharos.recipes.internal.contention;

import org.jspecify.annotations.NullMarked;
