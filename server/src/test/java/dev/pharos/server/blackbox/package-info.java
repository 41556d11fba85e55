/**
 * Tests of a whole server with real clients and with misbehaving ones. Also the connection ({@link Connection}) and the
 * real etcd ({@link dev.pharos.testkit.etcd.EtcdProcess}) that other tests of a whole server use.
 *
 * <p>Threads: the test's own, and those of its clients.
 */
@NullMarked
package dev.pharos.server.blackbox;

import org.jspecify.annotations.NullMarked;
