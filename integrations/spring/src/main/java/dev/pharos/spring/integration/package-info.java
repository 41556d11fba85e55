/**
 * The lock registry and the leader election of Spring Integration.
 *
 * <p>The classes are thread-safe. Candidates are called on a callback thread of the client.
 */
@NullMarked
package dev.pharos.spring.integration;

import org.jspecify.annotations.NullMarked;
