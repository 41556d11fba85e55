/**
 * <b>What lives here.</b> The command {@code watch}, also interactive and with a program to run for each event.
 *
 * <p><b>Where it stands.</b> Above {@code runtime}.
 *
 * <p><b>Thread.</b> The thread that runs the command. An interactive watch prints events on a second thread.
 *
 * <p><b>May use.</b> {@code key} for key ranges, {@code runtime}, {@code arguments}, {@code output}, {@code text}, the
 * client, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.watch;

import org.jspecify.annotations.NullMarked;
