/**
 * The tree of etcd's v2 API: the replicated {@link V2Store} with its directories and TTLs, the {@link V2History} that
 * watches read, and the JSON forms of both. The tree is on disk, in a column family of its own, and has nothing to do
 * with the keys of the v3 API.
 *
 * <p>Members of etcd 3.4 and 3.5 apply the same entries, so the results and the indexes must match etcd's exactly.
 *
 * <p>Threads: the apply thread changes the tree. Any thread reads what is published.
 */
@NullMarked
package dev.pharos.kvstore.v2store;

import org.jspecify.annotations.NullMarked;
