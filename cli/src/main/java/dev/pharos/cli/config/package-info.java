/**
 * The commands of {@code pharos config}. They run on the thread of the command.
 */
@NullMarked
package dev.pharos.cli.config;

import org.jspecify.annotations.NullMarked;
