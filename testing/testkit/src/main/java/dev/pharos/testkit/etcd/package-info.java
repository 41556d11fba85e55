/**
 * <b>What lives here.</b> {@link dev.pharos.testkit.etcd.EtcdProcess}, which runs the original etcd for a test.
 *
 * <p><b>Where it stands.</b> Used by tests of code that must work with the original etcd as it does with Pharos.
 *
 * <p><b>Thread.</b> One thread starts and stops a process. Any thread may send requests to it.
 *
 * <p><b>May use.</b> The JDK alone.
 */
@NullMarked
package dev.pharos.testkit.etcd;

import org.jspecify.annotations.NullMarked;
