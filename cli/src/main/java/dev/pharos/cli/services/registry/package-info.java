/**
 * <b>What lives here.</b> Services and instances as stored in the registry, read by
 * {@link dev.pharos.cli.services.registry.RegistryReader}.
 *
 * <p><b>Where it stands.</b> Below the commands. It knows nothing of command lines and output formats.
 *
 * <p><b>Thread.</b> The thread that runs the command.
 *
 * <p><b>May use.</b> The client, the model of the discovery client.
 */
@NullMarked
package dev.pharos.cli.services.registry;

import org.jspecify.annotations.NullMarked;
