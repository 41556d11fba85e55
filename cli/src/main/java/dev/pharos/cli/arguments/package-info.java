/**
 * Command lines: {@link dev.pharos.cli.arguments.CommandFinder} finds the command, {@link
 * dev.pharos.cli.arguments.ArgumentParser} parses its flags and arguments.
 */
@NullMarked
package dev.pharos.cli.arguments;

import org.jspecify.annotations.NullMarked;
