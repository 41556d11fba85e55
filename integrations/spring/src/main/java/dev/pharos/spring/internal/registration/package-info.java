/**
 * The registration of the application itself, and Spring Cloud's service registry.
 *
 * <p>Threads: thread-safe. Starting and stopping wait for the registry and for the consumers, each with a bound.
 */
@NullMarked
package dev.pharos.spring.internal.registration;

import org.jspecify.annotations.NullMarked;
