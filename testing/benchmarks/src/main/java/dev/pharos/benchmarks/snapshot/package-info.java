/**
 * <b>What lives here.</b> A measurement of what it costs a member to import the snapshot of another member.
 *
 * <p><b>Where it stands.</b> Above {@code load}, whose options and thread times it uses.
 *
 * <p><b>Thread.</b> The main thread, and those of RocksDB.
 *
 * <p><b>May use.</b> {@code load}, and the server's folder and database files.
 */
@NullMarked
package dev.pharos.benchmarks.snapshot;

import org.jspecify.annotations.NullMarked;
