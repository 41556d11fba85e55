/**
 * The consumer's side of service discovery. A {@link ServiceView} holds the instances of one service, and balances
 * calls among them.
 */
@NullMarked
package dev.pharos.discovery.catalog;

import org.jspecify.annotations.NullMarked;
