/**
 * Reading and writing of etcd's database file (bbolt), a B+tree of pages. It is the format of backups, of the
 * Maintenance Snapshot stream and of snapshots between members. The entry points are {@link BoltDatabaseWriter} and
 * {@link BoltDatabase}; both use {@link BucketRows}.
 *
 * <p>It knows buckets and rows, but not their meaning. The layout of the files that it writes:
 *
 * <pre>
 *  page 0   page 1   page 2     pages 3 ...
 * +------+ +------+ +--------+ +--------------------------+ +--------------------+ +-----------+
 * | meta | | meta | | free-  | | leaves of a bucket, then | | ... of the next,   | | root      |
 * |      | |      | | list   | | its branches, root last  | | if it needs pages  | | bucket    |
 * +------+ +------+ +--------+ +--------------------------+ +--------------------+ +-----------+
 *   location of the root bucket  rows, sorted by key                                name -> root page,
 *                                                                                   or a small bucket itself
 *  a page:   header 16 | element 16 x count | key value key value ... | zeros
 *            (id, kind, count, overflow pages)
 * </pre>
 *
 * <p>The rows are read twice, the first time only for their sizes. So all page numbers are known before the first byte
 * is written, and the file can be written directly to a socket.
 *
 * <p>Threads: objects belong to the thread that created them. {@code BoltDatabase} and its buckets are thread-safe.
 */
@NullMarked
package dev.pharos.kvstore.bbolt;

import org.jspecify.annotations.NullMarked;
