/** The command line of the v2 API, which {@code ETCDCTL_API=2} selects, and the command {@code migrate-v2}. */
@NullMarked
package dev.pharos.cli.etcd.v2;

import org.jspecify.annotations.NullMarked;
