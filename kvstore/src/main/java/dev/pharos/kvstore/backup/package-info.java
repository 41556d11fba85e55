/**
 * {@link Backup}: a snapshot of the whole store in etcd's database format, for etcd's tools and servers.
 *
 * <p>Threads: a backup belongs to the thread that created it. The store stays usable in the meantime.
 */
@NullMarked
package dev.pharos.kvstore.backup;

import org.jspecify.annotations.NullMarked;
