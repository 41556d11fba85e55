/**
 * <b>What lives here.</b> The commands of {@code etcdutl}, one class each.
 * {@link dev.pharos.cli.etcdutl.command.EtcdutlCommands} lists them,
 * {@link dev.pharos.cli.etcdutl.command.EtcdutlHelp} has their help pages.
 *
 * <p><b>Where it stands.</b> Between the main class and {@code etcdutl.datadir}.
 *
 * <p><b>Thread.</b> The main thread.
 *
 * <p><b>May use.</b> The packages below {@code etcdutl}, {@code arguments}, {@code completion}, {@code runtime},
 * {@code text}, the version of {@code kvstore}.
 */
@NullMarked
package dev.pharos.cli.etcdutl.command;

import org.jspecify.annotations.NullMarked;
