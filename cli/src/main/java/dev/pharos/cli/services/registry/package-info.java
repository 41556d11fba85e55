/**
 * Services and instances as stored in the registry, read by {@link dev.pharos.cli.services.registry.RegistryReader}.
 */
@NullMarked
package dev.pharos.cli.services.registry;

import org.jspecify.annotations.NullMarked;
