/**
 * What all tools share: the parser of command lines, shell completion, and {@link RunningCommand}, which gives a
 * command its arguments, its client and its output.
 *
 * <p>Strings hold bytes here, one in each character, because keys need not be text.
 */
@NullMarked
package dev.pharos.cli.frame;

import org.jspecify.annotations.NullMarked;
