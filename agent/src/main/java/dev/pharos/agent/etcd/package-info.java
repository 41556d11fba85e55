/** The agent's etcd endpoint, {@link EtcdProxy}, and its plain TCP alternative, {@link TcpGateway}. */
@NullMarked
package dev.pharos.agent.etcd;

import org.jspecify.annotations.NullMarked;
