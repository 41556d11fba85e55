/**
 * The DNS server: {@link DnsServer} has the sockets, {@link DnsResponder} the protocol, and one zone each has Consul's
 * names and SkyDNS' keys.
 *
 * <p>Threads: queries are answered on the event loop {@code dns}. The client's callback threads update the indexes.
 */
@NullMarked
package dev.pharos.agent.dns;

import org.jspecify.annotations.NullMarked;
