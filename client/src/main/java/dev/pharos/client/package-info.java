/**
 * A client for Pharos and etcd. Begin with {@link Client}, one for each application: it leads to
 * {@linkplain dev.pharos.client.kv keys}, {@linkplain dev.pharos.client.watch watches} and
 * {@linkplain dev.pharos.client.lease leases}. Its builder takes {@link Credentials} and {@link TlsOptions}. Locks and
 * service discovery are in {@code pharos-recipes} and {@code pharos-discovery-client}.
 */
@NullMarked
package dev.pharos.client;

import org.jspecify.annotations.NullMarked;
