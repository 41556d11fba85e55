/**
 * The network between the members of a cluster, which consists of proxies. Each member has a proxy, and the other
 * members know only the address of that. A {@code LinkCondition} determines what happens to
 * the data between two members.
 *
 * <p>Threads: one for each proxy and two for each connection. {@code ProxyNetwork} is thread-safe.
 */
@NullMarked
package dev.pharos.testkit.network;

import org.jspecify.annotations.NullMarked;
