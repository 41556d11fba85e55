/**
 * <b>What lives here.</b> {@link dev.pharos.testservers.EveryServer}, which runs a test class against Pharos and
 * against the installed etcd, and {@code FaultInjectingProxy}, which injects network faults.
 *
 * <p><b>Where it stands.</b> Above the server and the testkit, below the tests of all clients.
 *
 * <p><b>Thread.</b> Servers are started and stopped by the thread that runs the tests.
 *
 * <p><b>May use.</b> {@code server}'s local cluster, the testkit, JUnit, {@code kvstore.datadir}.
 */
@NullMarked
package dev.pharos.testservers;

import org.jspecify.annotations.NullMarked;
