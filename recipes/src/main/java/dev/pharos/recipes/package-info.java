/**
 * Provides recipes that coordinate processes. Open a {@link dev.pharos.recipes.session.Session}, and pass it to a
 * {@linkplain dev.pharos.recipes.lock lock}, an {@linkplain dev.pharos.recipes.election election} or a
 * {@linkplain dev.pharos.recipes.queue queue}. The other packages provide barriers, counters, transactions, topics and
 * caches.
 */
@NullMarked
package dev.pharos.recipes;

import org.jspecify.annotations.NullMarked;
