/** Short runs of the tools, in which the JVM records their classes for a faster start. */
@NullMarked
package dev.pharos.cli.training;

import org.jspecify.annotations.NullMarked;
