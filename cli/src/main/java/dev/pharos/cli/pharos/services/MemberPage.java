package dev.pharos.cli.pharos.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import dev.pharos.client.InternalClients;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.model.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;

/** The response of a member to an HTTP request, which it also serves while it has no quorum. */
public record MemberPage(int status, boolean isTemporary, String text) {
    private static final int MAX_ERROR_BYTES = 1000;
    private static final int MAX_BYTES = 4 << 20;

    /**
     * Requests a page without a login.
     *
     * @throws IOException if the member does not respond
     */
    public static MemberPage fetch(Endpoint endpoint, String path, Optional<TlsOptions> tls, Duration timeout)
            throws IOException {
        return fetch(endpoint, path, tls, timeout, Optional.empty());
    }

    /** @param authorization the value of the header */
    static MemberPage fetch(
            Endpoint endpoint, String path, Optional<TlsOptions> tls, Duration timeout, Optional<String> authorization)
            throws IOException {
        if (endpoint.path().isPresent()) {
            throw new IOException("Unix sockets are not supported");
        }
        boolean isSecure = !endpoint.isPlaintext() && (tls.isPresent() || endpoint.scheme() == Endpoint.Scheme.HTTPS);
        var http = (HttpURLConnection) URI.create((isSecure ? "https://" : "http://") + endpoint.address() + path)
                .toURL()
                .openConnection(Proxy.NO_PROXY);
        if (http instanceof HttpsURLConnection https && tls.isPresent()) {
            https.setSSLSocketFactory(InternalClients.toClientTls(tls.get()).loadForSockets());
        }
        authorization.ifPresent(value -> http.setRequestProperty("Authorization", value));
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(Ints.saturatedCast(timeout.toMillis()));
        http.setReadTimeout(http.getConnectTimeout());
        int status = http.getResponseCode();
        try (InputStream body = status == 200 ? http.getInputStream() : http.getErrorStream()) {
            return new MemberPage(
                    status,
                    http.getHeaderField("Retry-After") != null,
                    body == null
                            ? ""
                            : new String(body.readNBytes(status == 200 ? MAX_BYTES : MAX_ERROR_BYTES), UTF_8).strip());
        }
    }
}
