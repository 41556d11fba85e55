/**
 * Commands for single members: health, status, alarms, leadership, defragmentation, snapshots and downgrades.
 */
@NullMarked
package dev.pharos.cli.etcdctl.endpoint;

import org.jspecify.annotations.NullMarked;
