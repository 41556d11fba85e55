/**
 * Client-side load balancing: {@link ServiceLoadBalancer} with its strategies, and outlier detection.
 *
 * <p>{@code TrafficShares} decides which share of the calls an instance should get, and {@code OutlierDetector} decides
 * which instances get none for now. {@code BalancedCall} has the rules for failover and retries, which the adapters for
 * HTTP, gRPC and Spring share.
 */
@NullMarked
package dev.pharos.discovery.loadbalancer;

import org.jspecify.annotations.NullMarked;
