/**
 * What all commands need: {@link dev.pharos.cli.runtime.RunningCommand} with the client and the output, the common
 * flags and their environment variables, exit codes and signals.
 *
 * <p>Threads: the thread that runs the command. Signals arrive on threads of the JVM.
 */
@NullMarked
package dev.pharos.cli.runtime;

import org.jspecify.annotations.NullMarked;
