/**
 * <b>What lives here.</b> Commands about the program itself: {@code version} and {@code completion}.
 *
 * <p><b>Where it stands.</b> Above {@code runtime}.
 *
 * <p><b>Thread.</b> The thread that runs the command.
 *
 * <p><b>May use.</b> {@code runtime}, {@code arguments}, {@code output}, {@code completion}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.info;

import org.jspecify.annotations.NullMarked;
