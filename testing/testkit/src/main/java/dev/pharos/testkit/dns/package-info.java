/**
 * {@link LoopbackNameServer}, a DNS server for tests.
 *
 * <p>Threads: a server answers in its own thread until it is closed. Any thread may add records.
 */
@NullMarked
package dev.pharos.testkit.dns;

import org.jspecify.annotations.NullMarked;
