/** The output formats of {@code --write-out}, and the {@link OutputBuffer} to which they write. */
@NullMarked
package dev.pharos.cli.frame.output;

import org.jspecify.annotations.NullMarked;
