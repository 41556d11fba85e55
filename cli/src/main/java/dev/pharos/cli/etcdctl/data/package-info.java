/** The commands for keys, leases, watches, locks and elections. */
@NullMarked
package dev.pharos.cli.etcdctl.data;

import org.jspecify.annotations.NullMarked;
