/** The build step that writes the container image. */
@NullMarked
package dev.pharos.dist;

import org.jspecify.annotations.NullMarked;
