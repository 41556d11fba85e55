/**
 * Consul's HTTP API: services and their checks, health, the catalog, and keys. It is written from Consul's
 * documentation and from the responses of Consul 1.7.
 *
 * <p>As in Consul, a registration belongs to its agent, which runs its checks and keeps it on disk. That happens on the
 * thread of {@link LocalServices}; everything else belongs to the event loop of the server.
 */
@NullMarked
package dev.pharos.agent.compat.consul;

import org.jspecify.annotations.NullMarked;
