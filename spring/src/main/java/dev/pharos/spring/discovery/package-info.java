/**
 * <b>What lives here.</b> Spring Cloud's discovery clients and its load balancer, on top of the watched services.
 *
 * <p><b>Where it stands.</b> Between Spring Cloud's interfaces and the discovery client.
 *
 * <p><b>Thread.</b> Thread-safe. Only the first lookup of a service waits for the registry.
 *
 * <p><b>May use.</b> The discovery client.
 */
@NullMarked
package dev.pharos.spring.discovery;

import org.jspecify.annotations.NullMarked;
