package dev.pharos.discovery.health.probe;

import java.io.IOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A probe that checks the TLS handshake and the expiry of the server's certificate. A certificate that expires soon
 * means degraded, and an expired certificate means failing.
 *
 * <p><b>Limit.</b> The probe verifies neither the host name nor the issuer of the certificate, unless the given context
 * does. The server's clients decide which certificates they trust.
 *
 * @param serverName the name that clients send (SNI), which the server may use to select its certificate
 * @param context the TLS context, which provides a client certificate if the server requires one
 * @param expiryWarning how long before the certificate expires the probe starts to report degraded
 */
public record TlsProbe(String host, int port, String serverName, SSLContext context, Duration expiryWarning)
        implements Probe {
    private static final Duration DEFAULT_EXPIRY_WARNING = Duration.ofDays(14);

    /** Creates a probe that reports degraded from two weeks before the certificate expires. */
    public static TlsProbe of(String host, int port) {
        return new TlsProbe(host, port, host, trustAllContext(), DEFAULT_EXPIRY_WARNING);
    }

    public TlsProbe withServerName(String other) {
        return new TlsProbe(host, port, other, context, expiryWarning);
    }

    public TlsProbe withContext(SSLContext other) {
        return new TlsProbe(host, port, serverName, other, expiryWarning);
    }

    public TlsProbe withExpiryWarning(Duration time) {
        return new TlsProbe(host, port, serverName, context, time);
    }

    @Override
    public ProbeResult check() throws IOException {
        try (SocketChannel channel = TcpProbe.connect(host, port);
                SSLSocket socket = wrapInTls(channel.socket())) {
            socket.startHandshake();
            X509Certificate certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            return evaluate(certificate.getNotAfter().toInstant(), Instant.now());
        }
    }

    private SSLSocket wrapInTls(Socket plain) throws IOException {
        return (SSLSocket) context.getSocketFactory().createSocket(plain, serverName, port, true);
    }

    ProbeResult evaluate(Instant expiry, Instant now) {
        Duration remaining = Duration.between(now, expiry);
        if (remaining.isNegative()) {
            return ProbeResult.failing("the certificate expired at " + expiry);
        }
        String reason = "the certificate expires at " + expiry + ", in " + remaining.toDays() + " days";
        return remaining.compareTo(expiryWarning) < 0 ? ProbeResult.degraded(reason) : ProbeResult.passing(reason);
    }

    private static SSLContext trustAllContext() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new TrustAllCertificates()}, null);
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("cannot create a TLS context", impossible);
        }
    }

    /** Safe here, since no data is sent on these connections. */
    private static final class TrustAllCertificates extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String kind, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String kind, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String kind, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String kind, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
