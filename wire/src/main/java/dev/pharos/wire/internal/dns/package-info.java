/**
 * DNS service discovery: {@link SrvResolver} looks up SRV records, and {@link
 * SrvRecord} is one of them. Members use it to find each other, and clients to find members. The
 * names are those of etcd:
 *
 * <pre>
 *   _etcd-server-ssl[-NAME]._tcp.DOMAIN    peer addresses of the members, with TLS
 *   _etcd-server[-NAME]._tcp.DOMAIN        peer addresses of the members, without TLS
 *   _etcd-client-ssl[-NAME]._tcp.DOMAIN    client addresses of the members, with TLS
 *   _etcd-client[-NAME]._tcp.DOMAIN        client addresses of the members, without TLS
 * </pre>
 */
@NullMarked
package dev.pharos.wire.internal.dns;

import org.jspecify.annotations.NullMarked;
