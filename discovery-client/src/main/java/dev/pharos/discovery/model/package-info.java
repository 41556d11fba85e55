/**
 * The state of a service as a client sees it, and filters of its instances.
 *
 * @see dev.pharos.formats.registry.ServiceInstance
 */
@NullMarked
package dev.pharos.discovery.model;

import org.jspecify.annotations.NullMarked;
