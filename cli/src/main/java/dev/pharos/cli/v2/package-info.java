/**
 * The command line of the v2 API, which {@code ETCDCTL_API=2} selects: {@link dev.pharos.cli.v2.V2Etcdctl} and its
 * commands for keys, members, users and files.
 *
 * <p>Threads: the main thread; {@code import} also starts threads that write keys.
 */
@NullMarked
package dev.pharos.cli.v2;

import org.jspecify.annotations.NullMarked;
