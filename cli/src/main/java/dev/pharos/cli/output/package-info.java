/**
 * <b>What lives here.</b> The output formats of {@code --write-out}, one class each,
 * {@link dev.pharos.cli.output.OutputBuffer}, to which they write, and the progress line.
 *
 * <p><b>Where it stands.</b> Above {@code text} and {@code json}, below {@code runtime}.
 *
 * <p><b>Thread.</b> The thread that runs the command.
 *
 * <p><b>May use.</b> {@code text}, {@code json}, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.output;

import org.jspecify.annotations.NullMarked;
