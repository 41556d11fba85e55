/**
 * The encoding of changes on disk: {@link dev.pharos.kvstore.mvcc.record.HistoryRow} by revision, {@link
 * dev.pharos.kvstore.mvcc.record.CurrentRow} by key, {@link dev.pharos.kvstore.mvcc.record.KeyBucketRow} as in etcd,
 * and {@link dev.pharos.kvstore.mvcc.record.MetaRow} for the counters.
 */
@NullMarked
package dev.pharos.kvstore.mvcc.record;

import org.jspecify.annotations.NullMarked;
