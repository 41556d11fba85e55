/**
 * Service discovery for gRPC: {@link GrpcDiscovery} creates channels that call a service by its name. Instances are
 * picked on the threads of the calls, without a lock.
 */
@NullMarked
package dev.pharos.discovery.grpc;

import org.jspecify.annotations.NullMarked;
