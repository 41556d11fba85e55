/** The version of Pharos, and the mark of what is not API. */
@NullMarked
package dev.pharos.wire;

import org.jspecify.annotations.NullMarked;
