/**
 * {@link dev.pharos.cli.services.register.RegisterServiceCommand}, which registers a service for another program and
 * supervises that program.
 *
 * <p>Threads: the thread that runs the command. Signals arrive on threads of the JVM.
 */
@NullMarked
package dev.pharos.cli.services.register;

import org.jspecify.annotations.NullMarked;
