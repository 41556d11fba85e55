/**
 * The services and their instances as consumers see them: {@link ServiceCatalog} of all services or one, and {@link
 * ServiceView}, which also balances calls.
 */
@NullMarked
package dev.pharos.discovery.catalog;

import org.jspecify.annotations.NullMarked;
