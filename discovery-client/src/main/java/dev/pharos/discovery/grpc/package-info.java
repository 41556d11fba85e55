/**
 * Service discovery for gRPC: {@link dev.pharos.discovery.grpc.GrpcDiscovery} creates channels, and {@link
 * dev.pharos.discovery.grpc.PharosLoadBalancerProvider} provides their load-balancing policy.
 *
 * <pre>
 *   ServiceView --instances--&gt; ServiceNameResolver --addresses--&gt; PharosLoadBalancer --new picker--&gt; channel
 *
 *   call --&gt; InstancePicker --choose--&gt; ServiceLoadBalancer &lt;--outcome-- CallOutcomeTracer
 * </pre>
 *
 * <p>Threads: a channel calls its name resolver and its load balancer one call at a time. Instances are picked on the
 * threads of the calls, without a lock.
 */
@NullMarked
package dev.pharos.discovery.grpc;

import org.jspecify.annotations.NullMarked;
