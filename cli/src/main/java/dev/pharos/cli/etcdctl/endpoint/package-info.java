/**
 * <b>What lives here.</b> Commands for single members: health, status, alarms, leadership, defragmentation, snapshots
 * and downgrades.
 *
 * <p><b>Where it stands.</b> Above {@code runtime}.
 *
 * <p><b>Thread.</b> The thread that runs the command.
 *
 * <p><b>May use.</b> {@code runtime}, {@code arguments}, {@code output}, {@code text}, the client, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.endpoint;

import org.jspecify.annotations.NullMarked;
