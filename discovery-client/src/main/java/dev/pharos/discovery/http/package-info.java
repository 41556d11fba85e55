/**
 * Service discovery for HTTP. {@link DiscoveryHttpClient} is an {@code HttpClient} that treats the host of a URL as the
 * name of a service.
 *
 * <p>Any thread may send requests. Responses and retries are processed on the threads of the JDK's client.
 */
@NullMarked
package dev.pharos.discovery.http;

import org.jspecify.annotations.NullMarked;
