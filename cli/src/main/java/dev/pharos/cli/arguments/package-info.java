/**
 * <b>What lives here.</b> Command lines: {@link dev.pharos.cli.arguments.CommandFinder} finds the command,
 * {@link dev.pharos.cli.arguments.ArgumentParser} parses its flags and arguments.
 *
 * <p><b>Where it stands.</b> Above {@code text}. All three tools use it.
 *
 * <p><b>Thread.</b> Any; there is no mutable state.
 *
 * <p><b>May use.</b> {@code text}, picocli.
 */
@NullMarked
package dev.pharos.cli.arguments;

import org.jspecify.annotations.NullMarked;
