/**
 * The output formats of {@code --write-out}, one class each, {@link dev.pharos.cli.output.OutputBuffer}, to which they
 * write, and the progress line.
 */
@NullMarked
package dev.pharos.cli.output;

import org.jspecify.annotations.NullMarked;
