/**
 * <b>What lives here.</b> {@link dev.pharos.kvstore.backup.Backup}: a snapshot of the whole store in etcd's database
 * format, for etcd's tools and servers.
 *
 * <p><b>Where it stands.</b> Between {@code backend}, whose rows it converts, and {@code bbolt}, which writes the file.
 * The services send it to clients and to other members.
 *
 * <p><b>Thread.</b> A backup belongs to the thread that created it. The store stays usable in the meantime.
 *
 * <p><b>May use.</b> {@code v2store}, {@code backend}, {@code mvcc.record}, {@code model}, {@code bbolt}, {@code
 * cluster}, {@code raft}'s codec and model, Gson.
 */
@NullMarked
package dev.pharos.kvstore.backup;

import org.jspecify.annotations.NullMarked;
