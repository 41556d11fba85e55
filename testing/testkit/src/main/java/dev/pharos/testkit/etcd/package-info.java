/**
 * {@link EtcdProcess}, which runs the original etcd for a test.
 *
 * <p>Used by tests of code that must work with the original etcd as it does with Pharos.
 *
 * <p>Threads: one thread starts and stops a process. Any thread may send requests to it.
 */
@NullMarked
package dev.pharos.testkit.etcd;

import org.jspecify.annotations.NullMarked;
