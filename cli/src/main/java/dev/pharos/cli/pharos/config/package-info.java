/** The commands of {@code pharos config}. They run on the thread of the command. */
@NullMarked
package dev.pharos.cli.pharos.config;

import org.jspecify.annotations.NullMarked;
