/**
 * {@link Session}, a lease that the client renews while the program runs, and {@link PersistentKey}, a key that exists
 * as long. Recipes bind to a session whatever must disappear when its owner dies.
 */
@NullMarked
package dev.pharos.recipes.session;

import org.jspecify.annotations.NullMarked;
