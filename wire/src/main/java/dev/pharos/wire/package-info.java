/** What all modules share. This package has only the version of Pharos. */
@NullMarked
package dev.pharos.wire;

import org.jspecify.annotations.NullMarked;
