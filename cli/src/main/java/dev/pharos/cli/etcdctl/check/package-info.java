/**
 * <b>What lives here.</b> Commands that measure how much load a cluster can take.
 *
 * <p><b>Where it stands.</b> Above {@code runtime}.
 *
 * <p><b>Thread.</b> The thread that runs the command. Results of requests arrive on threads of the client.
 *
 * <p><b>May use.</b> {@code key} for key ranges, {@code runtime}, {@code arguments}, {@code output}, {@code text}, the
 * client, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.check;

import org.jspecify.annotations.NullMarked;
