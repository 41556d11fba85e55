/**
 * <b>What lives here.</b> The build step that writes the container image.
 *
 * <p><b>Where it stands.</b> It runs in the build, and is not shipped.
 *
 * <p><b>Thread.</b> Maven's thread.
 *
 * <p><b>May use.</b> Jib.
 */
@NullMarked
package dev.pharos.dist;

import org.jspecify.annotations.NullMarked;
