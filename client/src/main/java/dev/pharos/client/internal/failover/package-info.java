/**
 * The choice of the member that gets the calls; see {@link ActiveEndpoint}. This package depends on neither gRPC nor
 * messages: {@code channel} implements its {@link MemberConnection}.
 */
@NullMarked
package dev.pharos.client.internal.failover;

import org.jspecify.annotations.NullMarked;
