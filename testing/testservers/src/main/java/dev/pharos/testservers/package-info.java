/**
 * {@link EveryServer}, which runs a test class against Pharos and against the installed etcd, and
 * {@code FaultInjectingProxy}, which injects network faults.
 *
 * <p>Threads: servers are started and stopped by the thread that runs the tests.
 */
@NullMarked
package dev.pharos.testservers;

import org.jspecify.annotations.NullMarked;
