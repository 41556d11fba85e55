/**
 * Provides {@link EtcdNamingClient}, which registers and finds services in the format of etcd's Go package
 * {@code naming}.
 */
@NullMarked
package dev.pharos.discovery.etcdnaming;

import org.jspecify.annotations.NullMarked;
