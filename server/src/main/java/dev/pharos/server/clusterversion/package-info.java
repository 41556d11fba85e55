/**
 * Versions in a cluster: the leader collects the members' releases, sets the cluster version, and ends a downgrade when
 * all members are on the target version. Each member publishes its name and client URLs.
 *
 * <p>Threads: the timer of the member; proposals are asynchronous.
 */
@NullMarked
package dev.pharos.server.clusterversion;

import org.jspecify.annotations.NullMarked;
