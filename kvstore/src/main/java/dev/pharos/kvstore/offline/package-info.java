/**
 * Works on the data directory of a member that doesn't run: {@link StoppedMember} gets the data out of it for a
 * recovery, and {@link EtcdTakeover} converts that of etcd. Both apply log entries to a store of their own, and leave
 * the original files as they are. Everything runs on the caller's thread.
 */
@NullMarked
package dev.pharos.kvstore.offline;

import org.jspecify.annotations.NullMarked;
