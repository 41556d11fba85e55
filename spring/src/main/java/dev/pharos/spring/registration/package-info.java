/**
 * <b>What lives here.</b> The registration of the application itself, and Spring Cloud's service registry.
 *
 * <p><b>Where it stands.</b> Between the application's life cycle and the discovery client.
 *
 * <p><b>Thread.</b> Thread-safe. Starting and stopping wait for the registry and for the consumers, each with a bound.
 *
 * <p><b>May use.</b> {@code connection}.
 */
@NullMarked
package dev.pharos.spring.registration;

import org.jspecify.annotations.NullMarked;
