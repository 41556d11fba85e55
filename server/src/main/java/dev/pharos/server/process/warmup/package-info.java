/**
 * {@link WarmUp}: a starting server makes calls to itself, so that the code between the
 * sockets and the services is loaded, linked and compiled before the first clients connect. The calls go to {@link
 * StubServices}, so they don't touch the store, the log, the metrics or any files of the
 * server.
 *
 * <p>Threads: its own thread and event loops, which end with the warm-up.
 */
@NullMarked
package dev.pharos.server.process.warmup;

import org.jspecify.annotations.NullMarked;
