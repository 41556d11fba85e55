/** Reports the work of the recipes as metrics and traces. */
@NullMarked
package dev.pharos.recipes.internal.telemetry;

import org.jspecify.annotations.NullMarked;
