/**
 * The gRPC services {@code Lock}, {@code Election} and {@code Turns}: recipes that the server runs for its clients, on
 * ordinary keys. {@link AcquisitionAttempt} explains the algorithm.
 */
@NullMarked
package dev.pharos.server.api.locks;

import org.jspecify.annotations.NullMarked;
