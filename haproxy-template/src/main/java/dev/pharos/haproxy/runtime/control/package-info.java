/**
 * A client for HAProxy's runtime API: commands through the socket of a worker or of the master, and parsers for the
 * answers about servers and processes.
 *
 * <p>Threads: any. Each call blocks until the answer arrives, with a timeout.
 */
@NullMarked
package dev.pharos.haproxy.runtime.control;

import org.jspecify.annotations.NullMarked;
