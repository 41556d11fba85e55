/**
 * <b>What lives here.</b> Services and instances as text and as JSON.
 *
 * <p><b>Where it stands.</b> Between {@code discover.registry} and the commands.
 *
 * <p><b>Thread.</b> Any; there is no mutable state.
 *
 * <p><b>May use.</b> {@code discover.registry}, the model and catalog of the discovery client, Gson.
 */
@NullMarked
package dev.pharos.cli.services.output;

import org.jspecify.annotations.NullMarked;
