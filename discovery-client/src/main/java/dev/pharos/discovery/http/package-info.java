/**
 * Service discovery for HTTP: {@link DiscoveryHttpClient}, an {@code HttpClient} for which a host is the name of a
 * service.
 *
 * <p>Threads: any; responses and retries are processed on threads of the JDK's client.
 */
@NullMarked
package dev.pharos.discovery.http;

import org.jspecify.annotations.NullMarked;
