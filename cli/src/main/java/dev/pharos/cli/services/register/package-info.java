/**
 * <b>What lives here.</b> {@link dev.pharos.cli.services.register.RegisterServiceCommand}, which registers a
 * service for another program and supervises that program.
 *
 * <p><b>Where it stands.</b> Beside {@code discover.command}, whose context it uses.
 *
 * <p><b>Thread.</b> The thread that runs the command. Signals arrive on threads of the JVM.
 *
 * <p><b>May use.</b> {@code discover.command}, {@code discover.output}, {@code runtime}, {@code arguments},
 * {@code output}, {@code text}, the discovery client.
 */
@NullMarked
package dev.pharos.cli.services.register;

import org.jspecify.annotations.NullMarked;
