/**
 * <b>What lives here.</b> The lock registry and the leader election of Spring Integration.
 *
 * <p><b>Where it stands.</b> Between Spring Integration's interfaces and the recipes.
 *
 * <p><b>Thread.</b> Thread-safe. Candidates are called on a callback thread of the client.
 *
 * <p><b>May use.</b> {@code coordination}.
 */
@NullMarked
package dev.pharos.spring.integration;

import org.jspecify.annotations.NullMarked;
