/**
 * A comparison of this server with a real etcd: both get the same random requests ({@link DifferentialTest}).
 *
 * <p>Threads: the test's own; events of watches are recorded on gRPC's threads.
 */
@NullMarked
package dev.pharos.server.differential;

import org.jspecify.annotations.NullMarked;
