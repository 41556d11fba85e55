/**
 * <b>What lives here.</b> Commands for leases.
 *
 * <p><b>Where it stands.</b> Above {@code runtime}.
 *
 * <p><b>Thread.</b> The thread that runs the command.
 *
 * <p><b>May use.</b> {@code runtime}, {@code arguments}, {@code output}, {@code text}, the client, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.lease;

import org.jspecify.annotations.NullMarked;
