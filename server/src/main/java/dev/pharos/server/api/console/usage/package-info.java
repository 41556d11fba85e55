/**
 * Collects who uses the cluster, for {@code pharos top} and its page: the traffic and the watches of all members, and
 * what the store holds for each prefix. Start at {@link dev.pharos.server.api.console.usage.ClusterUsage}.
 */
@NullMarked
package dev.pharos.server.api.console.usage;

import org.jspecify.annotations.NullMarked;
