/**
 * Commands for leases.
 */
@NullMarked
package dev.pharos.cli.etcdctl.lease;

import org.jspecify.annotations.NullMarked;
