/**
 * The Java client for Pharos and etcd. Start with {@link Client}, which provides access to
 * {@linkplain dev.pharos.client.kv keys}, {@linkplain dev.pharos.client.watch watches} and
 * {@linkplain dev.pharos.client.lease leases}. An application needs only one client. The client's builder accepts
 * {@link Credentials} and {@link TlsOptions}.
 *
 * <p>Locks are in the artifact {@code pharos-recipes}, and service discovery is in {@code pharos-discovery-client}.
 */
@NullMarked
package dev.pharos.client;

import org.jspecify.annotations.NullMarked;
