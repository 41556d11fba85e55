/**
 * <b>What lives here.</b> The DNS server: {@link dev.pharos.agent.dns.DnsServer} has the sockets,
 * {@link dev.pharos.agent.dns.DnsResponder} the protocol, and one zone each has Consul's names and SkyDNS' keys.
 *
 * <p><b>Where it stands.</b> Above local copies of the registry. No question leads to a request to the cluster.
 *
 * <p><b>Thread.</b> Questions are answered on the event loop {@code dns}. The client's callback threads update the
 * indexes.
 *
 * <p><b>May use.</b> The discovery client, dnsjava and Netty.
 */
@NullMarked
package dev.pharos.agent.dns;

import org.jspecify.annotations.NullMarked;
