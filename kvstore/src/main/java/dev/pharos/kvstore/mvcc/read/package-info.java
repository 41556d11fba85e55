/**
 * Range reads: {@link dev.pharos.kvstore.mvcc.read.ReadSnapshot} contains what a read uses, {@link
 * dev.pharos.kvstore.mvcc.read.RangeReader} runs a query on it, and {@link dev.pharos.kvstore.mvcc.read.RangeScan} does
 * the same in pages.
 *
 * <p>The index knows the keys and their newest records. The pair comes from the key's current row if that contains this
 * very record, otherwise from the history. So a result is exact for the revision of the index, regardless of later
 * writes. If the data have been compacted in the meantime, the read fails and never returns other data.
 *
 * <p>Threads: any; each reader creates its own objects.
 */
@NullMarked
package dev.pharos.kvstore.mvcc.read;

import org.jspecify.annotations.NullMarked;
