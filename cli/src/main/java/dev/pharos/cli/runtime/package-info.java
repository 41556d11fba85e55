/**
 * <b>What lives here.</b> What all commands need: {@link dev.pharos.cli.runtime.RunningCommand} with the client and
 * the output, the common flags and their environment variables, exit codes and signals.
 *
 * <p><b>Where it stands.</b> Above {@code arguments} and {@code output}, below the commands.
 *
 * <p><b>Thread.</b> The thread that runs the command. Signals arrive on threads of the JVM.
 *
 * <p><b>May use.</b> {@code arguments}, {@code output}, {@code json}, {@code text}, the client, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.runtime;

import org.jspecify.annotations.NullMarked;
