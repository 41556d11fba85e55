/** Coordination of programs, one package for each recipe. Most begin with a {@link dev.pharos.recipes.session.Session}. */
@NullMarked
package dev.pharos.recipes;

import org.jspecify.annotations.NullMarked;
