/** Shared configuration as typed values: {@link SharedConfig}. */
@NullMarked
package dev.pharos.recipes.config;

import org.jspecify.annotations.NullMarked;
