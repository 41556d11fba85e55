/**
 * Client-side load balancing: {@link ServiceLoadBalancer} with its strategies, and outlier detection.
 *
 * <pre>
 *   available --consecutive failures--&gt; ejected --ejection time--&gt; available
 * </pre>
 *
 * <p>Any thread may pick an instance without taking a lock. Only one thread at a time rebuilds the pool of instances.
 */
@NullMarked
package dev.pharos.discovery.loadbalancer;

import org.jspecify.annotations.NullMarked;
