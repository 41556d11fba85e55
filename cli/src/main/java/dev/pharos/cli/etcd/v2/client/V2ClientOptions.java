package dev.pharos.cli.etcd.v2.client;

import dev.pharos.wire.internal.tls.ClientTls;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a {@link V2Client}. A timeout that isn't positive means no limit.
 *
 * @param endpoints URLs; one without a scheme uses {@code https} if there are files for TLS, otherwise {@code http}
 * @param tls for endpoints with {@code https}; certificates are always verified
 * @param credentials {@code name:password} for basic authentication; empty for none
 * @param connectTimeout for the connection to one endpoint
 * @param responseTimeout for the headers of the response of one endpoint
 * @param totalTimeout for the headers of a response from any endpoint, and for each pause within its body
 */
public record V2ClientOptions(
        List<String> endpoints,
        ClientTls tls,
        String credentials,
        Duration connectTimeout,
        Duration responseTimeout,
        Duration totalTimeout) {}
