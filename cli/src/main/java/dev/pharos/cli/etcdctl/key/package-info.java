/**
 * <b>What lives here.</b> Commands for keys: {@code get}, {@code put}, {@code del}, {@code txn} and {@code compaction}.
 * Other commands use its parser for key ranges.
 *
 * <p><b>Where it stands.</b> Above {@code runtime}.
 *
 * <p><b>Thread.</b> The thread that runs the command.
 *
 * <p><b>May use.</b> {@code runtime}, {@code arguments}, {@code output}, {@code text}, the client, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.key;

import org.jspecify.annotations.NullMarked;
