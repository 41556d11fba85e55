/**
 * A load generator for all servers with etcd's API: closed and open loops of unary calls, watchers, and leases that
 * expire together. It also measures the resources that a process uses. Generator and server share the machine, so the
 * generator works with encoded messages and needs only a few microseconds of processor time per request.
 * {@link ClientMix} doesn't use grpc-java, because hundreds of new connections would cost the generator more than the
 * server.
 *
 * <p>Threads: responses arrive on the event loop of {@link Connections}. The caller's thread starts a load and waits
 * for its end.
 */
@NullMarked
package dev.pharos.benchmarks.load;

import org.jspecify.annotations.NullMarked;
