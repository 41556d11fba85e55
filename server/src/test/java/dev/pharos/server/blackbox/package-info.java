/**
 * <b>What lives here.</b> Tests of a whole server with real clients and with misbehaving ones. Also the connection
 * ({@link dev.pharos.server.blackbox.Connection}) and the real etcd ({@link dev.pharos.testkit.etcd.EtcdProcess}) that
 * other tests of a whole server use.
 *
 * <p><b>Where it stands.</b> Outside the server: the tests use only its network interface.
 *
 * <p><b>Thread.</b> The test's own, and those of its clients.
 *
 * <p><b>May use.</b> {@code server}'s {@code LocalCluster}, gRPC, the generated messages, jetcd, and Debian's programs
 * if they are installed.
 */
@NullMarked
package dev.pharos.server.blackbox;

import org.jspecify.annotations.NullMarked;
