/**
 * Spring Cloud's discovery clients and its load balancer, on top of the watched services.
 *
 * <p>Threads: thread-safe. Only the first lookup of a service waits for the registry.
 */
@NullMarked
package dev.pharos.spring.internal.discovery;

import org.jspecify.annotations.NullMarked;
