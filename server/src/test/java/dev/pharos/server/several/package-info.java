/**
 * Tests of whole clusters, whose members are separate processes, some of them a real etcd. Members are killed, stopped,
 * added and removed, while clients work and remember the responses.
 *
 * <p>Outside the server: the tests use members through gRPC, and their processes through signals.
 *
 * <p>Threads: the test's own; a {@code Writer} has its own, too.
 */
@NullMarked
package dev.pharos.server.several;

import org.jspecify.annotations.NullMarked;
