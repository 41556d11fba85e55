/**
 * Follows the keys of shared configuration, for the recipe and for the Spring starter. A follower has one thread that
 * applies changes, and one that reports its status on request.
 */
@NullMarked
package dev.pharos.recipes.internal.config;

import org.jspecify.annotations.NullMarked;
