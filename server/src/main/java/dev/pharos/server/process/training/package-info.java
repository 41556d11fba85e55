/**
 * {@link ServerTrainingRun}: runs a server and a client in one JVM for some seconds, so that
 * the JVM can record which classes a server loads. Only {@code bin/pharos} starts it.
 *
 * <p>Threads: the main thread makes the calls; the server starts on a thread of its own.
 */
@NullMarked
package dev.pharos.server.process.training;

import org.jspecify.annotations.NullMarked;
