/**
 * <b>What lives here.</b> The status of the program: {@code StatusReport} creates JSON and metrics,
 * {@code StatusServer} offers them over HTTP, and {@code GenerationPublisher} copies the generations to the registry.
 *
 * <p><b>Where it stands.</b> Above {@code sync}, which doesn't know it.
 *
 * <p><b>Thread.</b> Any.
 *
 * <p><b>May use.</b> {@code files}, {@code sync}, Gson, the JDK's HTTP server.
 */
@NullMarked
package dev.pharos.haproxy.status;

import org.jspecify.annotations.NullMarked;
