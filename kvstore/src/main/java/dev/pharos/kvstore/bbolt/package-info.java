/**
 * Reading ({@link BoltDatabase}) and writing ({@link BoltDatabaseWriter}) of etcd's database file (bbolt), the format
 * of backups and of snapshots between members. The package knows buckets and rows, but not their meaning. Objects
 * belong to the thread that created them, except for a database and its buckets.
 */
@NullMarked
package dev.pharos.kvstore.bbolt;

import org.jspecify.annotations.NullMarked;
