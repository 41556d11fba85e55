/**
 * The command {@code make-mirror}, which copies keys to another cluster.
 */
@NullMarked
package dev.pharos.cli.etcdctl.mirror;

import org.jspecify.annotations.NullMarked;
