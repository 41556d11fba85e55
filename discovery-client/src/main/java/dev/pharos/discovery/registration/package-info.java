/**
 * <b>What lives here.</b> Registration of instances: the request ({@code RegistrationRequest}), the registered instance
 * ({@code Registration}), and the detection of its address and port ({@code AddressDetector}).
 *
 * <pre>
 *   PENDING --written--&gt; REGISTERED --no server answers--&gt; UNCERTAIN --lease expired--&gt; LOST
 *                           ^  ^                              |                            |
 *                           |  +----------- renewed ----------+                            |
 *                           +---------------- new lease, written again --------------------+
 * </pre>
 *
 * Without a port, {@code NO_PORT} takes the place of {@code REGISTERED}.
 *
 * <p><b>Where it stands.</b> Above {@code model}, {@code health} and the recipes' sessions.
 *
 * <p><b>Thread.</b> Any may call; listeners run on callback threads.
 *
 * <p><b>May use.</b> {@code model}, {@code metrics}, {@code access}, {@code health}, the recipes, {@code wire.retry}.
 */
@NullMarked
package dev.pharos.discovery.registration;

import org.jspecify.annotations.NullMarked;
