/**
 * Shared configuration as typed values: {@link dev.pharos.recipes.config.SharedConfig}.
 */
@NullMarked
package dev.pharos.recipes.config;

import org.jspecify.annotations.NullMarked;
