/**
 * The DNS server: {@link dev.pharos.agent.dns.DnsServer} has the sockets, {@link dev.pharos.agent.dns.DnsResponder} the
 * protocol, and one zone each has Consul's names and SkyDNS' keys.
 *
 * <p>Threads: questions are answered on the event loop {@code dns}. The client's callback threads update the indexes.
 */
@NullMarked
package dev.pharos.agent.dns;

import org.jspecify.annotations.NullMarked;
