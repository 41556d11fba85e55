/** The annotation that marks what is not API. */
@NullMarked
package dev.pharos.wire;

import org.jspecify.annotations.NullMarked;
