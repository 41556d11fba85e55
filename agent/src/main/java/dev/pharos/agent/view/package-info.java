/**
 * <b>What lives here.</b> Local copies of the followed prefixes, and the reads that they answer.
 *
 * <p><b>Where it stands.</b> Below {@code proxy}, which offers it each range request.
 *
 * <p><b>Thread.</b> The event loop of the endpoint owns everything.
 *
 * <p><b>May use.</b> {@code relay}, and Caffeine.
 */
@NullMarked
package dev.pharos.agent.view;

import org.jspecify.annotations.NullMarked;
