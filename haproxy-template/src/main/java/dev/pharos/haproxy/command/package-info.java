/**
 * The command line: a class for each command, and their {@code CommonOptions}. {@code RenderPreview} serves the
 * commands that change nothing.
 */
@NullMarked
package dev.pharos.haproxy.command;

import org.jspecify.annotations.NullMarked;
