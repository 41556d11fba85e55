/**
 * <b>What lives here.</b> The commands of {@code pharos services} that read and change the registry, one class each,
 * and {@link dev.pharos.cli.services.ServicesContext}, which they share.
 *
 * <p><b>Where it stands.</b> Above {@code discover.registry} and {@code discover.output}.
 *
 * <p><b>Thread.</b> The thread that runs the command.
 *
 * <p><b>May use.</b> {@code discover.registry}, {@code discover.output}, {@code runtime}, {@code arguments},
 * {@code output}, {@code text}, the client, the discovery client.
 */
@NullMarked
package dev.pharos.cli.services;

import org.jspecify.annotations.NullMarked;
