/**
 * <b>What lives here.</b> The agent's HTTP API: registration, health and metrics.
 *
 * <p><b>Where it stands.</b> Above {@code registration} and {@code dns}, which don't know it.
 *
 * <p><b>Thread.</b> Requests run on the threads {@code http}.
 *
 * <p><b>May use.</b> {@code registration}, {@code dns}, Gson, and the JDK's HTTP server.
 */
@NullMarked
package dev.pharos.agent.http;

import org.jspecify.annotations.NullMarked;
