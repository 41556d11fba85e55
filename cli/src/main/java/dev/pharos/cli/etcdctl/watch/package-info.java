/**
 * The command {@code watch}, also interactive and with a program to run for each event.
 *
 * <p>Threads: the thread that runs the command. An interactive watch prints events on a second thread.
 */
@NullMarked
package dev.pharos.cli.etcdctl.watch;

import org.jspecify.annotations.NullMarked;
