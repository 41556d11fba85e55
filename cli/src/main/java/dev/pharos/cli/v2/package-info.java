/**
 * <b>What lives here.</b> The command line of the v2 API, which {@code ETCDCTL_API=2} selects:
 * {@link dev.pharos.cli.v2.V2Etcdctl} and its commands for keys, members, users and files.
 *
 * <p><b>Where it stands.</b> Below the root package, which hands the arguments over to it.
 *
 * <p><b>Thread.</b> The main thread; {@code import} also starts threads that write keys.
 *
 * <p><b>May use.</b> {@code v2.client}, {@code runtime}, {@code arguments}, {@code output}, {@code json}, {@code text},
 * and for backups {@code etcdutl.datadir} and {@code etcdutl.console}.
 */
@NullMarked
package dev.pharos.cli.v2;

import org.jspecify.annotations.NullMarked;
