/**
 * <b>What lives here.</b> {@link dev.pharos.cli.etcdutl.console.ToolContext}, the output streams of a command, with
 * its log and progress line.
 *
 * <p><b>Where it stands.</b> At the bottom of {@code etcdutl}.
 *
 * <p><b>Thread.</b> The main thread.
 *
 * <p><b>May use.</b> {@code output}, {@code runtime}, the JDK, {@code wire.text}.
 */
@NullMarked
package dev.pharos.cli.etcdutl.console;

import org.jspecify.annotations.NullMarked;
