/**
 * <b>What lives here.</b> The command {@code make-mirror}, which copies keys to another cluster.
 *
 * <p><b>Where it stands.</b> Above {@code runtime}.
 *
 * <p><b>Thread.</b> The thread that runs the command.
 *
 * <p><b>May use.</b> {@code key} for key ranges, {@code runtime}, {@code arguments}, {@code output}, {@code text}, the
 * client, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.mirror;

import org.jspecify.annotations.NullMarked;
