/** The commands {@code pharos backup}, {@code restore} and {@code undo}. The module recovery does the work. */
@NullMarked
package dev.pharos.cli.pharos.backup;

import org.jspecify.annotations.NullMarked;
