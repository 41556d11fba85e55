/**
 * Registration of instances: the request ({@code RegistrationRequest}), the registered instance ({@code Registration}),
 * and the detection of its address and port ({@code AdvertisedAddress}).
 *
 * <pre>
 *   PENDING --written--&gt; REGISTERED --no server answers--&gt; UNCERTAIN --lease expired--&gt; LOST
 *                           ^  ^                              |                            |
 *                           |  +----------- renewed ----------+                            |
 *                           +---------------- new lease, written again --------------------+
 * </pre>
 *
 * Without a port, {@code NO_PORT} takes the place of {@code REGISTERED}. While the registry refuses a write or a
 * lease, {@code REFUSED} takes the place of any state.
 *
 * <p>Threads: any may call; listeners run on callback threads.
 */
@NullMarked
package dev.pharos.discovery.registration;

import org.jspecify.annotations.NullMarked;
