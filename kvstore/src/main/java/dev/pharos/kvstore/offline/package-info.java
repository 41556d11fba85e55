/**
 * Operations on the data directory of a stopped member: {@link StoppedMember} extracts the data for a recovery, and
 * {@link EtcdTakeover} converts an etcd data directory. Both apply log entries to a store of their own, and leave the
 * original files as they are. Everything runs on the caller's thread.
 */
@NullMarked
package dev.pharos.kvstore.offline;

import org.jspecify.annotations.NullMarked;
