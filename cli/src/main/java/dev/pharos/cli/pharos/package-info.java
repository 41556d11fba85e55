/**
 * The command {@code pharos}, as far as it starts neither a member nor an agent. Each subpackage has a group of
 * its commands.
 */
@NullMarked
package dev.pharos.cli.pharos;

import org.jspecify.annotations.NullMarked;
