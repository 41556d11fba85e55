/**
 * <b>What lives here.</b> {@link dev.pharos.testkit.dns.LoopbackNameServer}, a DNS server for tests.
 *
 * <p><b>Where it stands.</b> Used by the tests of DNS service discovery.
 *
 * <p><b>Thread.</b> A server answers in its own thread until it is closed. Any thread may add records.
 *
 * <p><b>May use.</b> The JDK alone.
 */
@NullMarked
package dev.pharos.testkit.dns;

import org.jspecify.annotations.NullMarked;
