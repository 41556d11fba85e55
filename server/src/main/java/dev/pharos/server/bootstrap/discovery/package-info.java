/**
 * Discovery of the first members of a new cluster, in one of two ways. {@link
 * dev.pharos.server.bootstrap.discovery.TokenDiscovery} registers the founders under a token in a discovery service,
 * which is another Pharos or etcd cluster; {@link dev.pharos.server.bootstrap.discovery.DiscoveryKvClient} is the
 * client for it.
 *
 * <pre>
 *   /_etcd/registry/TOKEN/_config/size     number of founders; written by the operator beforehand
 *   /_etcd/registry/TOKEN/members/ID       NAME=URL of each founder; the first ones by create revision count
 * </pre>
 *
 * <p>{@link dev.pharos.server.bootstrap.discovery.SrvDiscovery} uses the SRV records of a domain, which
 * {@link dev.pharos.wire.dns.SrvResolver} looks up.
 *
 * <pre>
 *   _etcd-server-ssl[-NAME]._tcp.DOMAIN    members with TLS
 *   _etcd-server[-NAME]._tcp.DOMAIN        members without TLS
 * </pre>
 *
 * <p>{@link dev.pharos.kvstore.cluster.UrlListComparison} decides whether URLs that are written differently lead to the
 * same hosts and ports.
 *
 * <p>Threads: the starting thread, which blocks; each request has a timeout.
 */
@NullMarked
package dev.pharos.server.bootstrap.discovery;

import org.jspecify.annotations.NullMarked;
