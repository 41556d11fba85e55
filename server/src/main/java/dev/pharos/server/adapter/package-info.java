/**
 * Adapters between the parts of a member: each implements an interface that one part declares with another part. Health
 * pages read the member, followers reach the leader over HTTP, snapshots travel between the store and the peers.
 */
@NullMarked
package dev.pharos.server.adapter;

import org.jspecify.annotations.NullMarked;
