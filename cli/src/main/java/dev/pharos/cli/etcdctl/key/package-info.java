/**
 * Commands for keys: {@code get}, {@code put}, {@code del}, {@code txn} and {@code compaction}. Other commands use its
 * parser for key ranges.
 */
@NullMarked
package dev.pharos.cli.etcdctl.key;

import org.jspecify.annotations.NullMarked;
