/** Services and instances as text and as JSON. */
@NullMarked
package dev.pharos.cli.services.output;

import org.jspecify.annotations.NullMarked;
