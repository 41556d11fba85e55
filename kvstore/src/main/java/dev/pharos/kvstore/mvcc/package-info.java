/**
 * The multi-version store, which keeps every key with its history of revisions. {@link MvccStore} explains the design
 * and the threads.
 */
@NullMarked
package dev.pharos.kvstore.mvcc;

import org.jspecify.annotations.NullMarked;
