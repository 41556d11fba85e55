/**
 * Resource limits of the process and how they are divided: heap, open files, threads. {@link ComponentOptions} derives
 * the options of each component from those of the server.
 *
 * <p>Threads: the starting thread; budgets and options are immutable.
 */
@NullMarked
package dev.pharos.server.config.resources;

import org.jspecify.annotations.NullMarked;
