/**
 * {@link dev.pharos.discovery.access.DiscoveryException}, the exception of all operations that find or register
 * services, and {@link dev.pharos.discovery.access.RegistryAccess}, which checks whether the registry is the cause.
 */
@NullMarked
package dev.pharos.discovery.access;

import org.jspecify.annotations.NullMarked;
