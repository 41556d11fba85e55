/**
 * The server program and the composition of a member. {@link KvServer} is the one place where the components are put
 * together, {@link ServerMain} is the command-line program around it.
 *
 * <p>Threads: the thread that starts or stops the server; the components have their own threads.
 */
@NullMarked
package dev.pharos.server;

import org.jspecify.annotations.NullMarked;
