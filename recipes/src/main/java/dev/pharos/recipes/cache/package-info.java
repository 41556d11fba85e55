/** A local copy of all keys with a prefix, kept up to date by a watch; see {@link PrefixCache}. */
@NullMarked
package dev.pharos.recipes.cache;

import org.jspecify.annotations.NullMarked;
