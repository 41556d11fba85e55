/**
 * Commands that measure how much load a cluster can take.
 *
 * <p>Threads: the thread that runs the command. Results of requests arrive on threads of the client.
 */
@NullMarked
package dev.pharos.cli.etcdctl.check;

import org.jspecify.annotations.NullMarked;
