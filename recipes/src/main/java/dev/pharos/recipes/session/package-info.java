/**
 * Provides {@link Session}, a lease that the client renews while the process runs, and {@link PersistentKey}, a key
 * that exists for the same time. Recipes use a session for every key that must disappear when its owner crashes.
 */
@NullMarked
package dev.pharos.recipes.session;

import org.jspecify.annotations.NullMarked;
