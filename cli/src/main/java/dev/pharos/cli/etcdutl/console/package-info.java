/**
 * {@link dev.pharos.cli.etcdutl.console.ToolContext}, the output streams of a command, with its log and progress line.
 */
@NullMarked
package dev.pharos.cli.etcdutl.console;

import org.jspecify.annotations.NullMarked;
