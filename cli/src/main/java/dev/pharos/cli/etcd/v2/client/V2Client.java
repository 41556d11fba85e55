package dev.pharos.cli.etcd.v2.client;

import dev.pharos.cli.etcd.v2.client.V2CallException.Kind;
import dev.pharos.cli.etcd.v2.client.V2Connection.Response;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.internal.tls.ClientTls;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.PKIXReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A client of the v2 HTTP API. It stays with one endpoint, and moves to the next if that fails. A read is retried
 * there. A write is retried only if no connection was established, because otherwise it may have taken effect. Not
 * thread-safe: another thread needs a {@link #copy}.
 */
public final class V2Client implements AutoCloseable {
    private static final String DEADLINE_EXCEEDED = "context deadline exceeded";
    private static final String OUTCOME_UNKNOWN =
            "Hint: the change may have taken effect, so it was not retried; check the result before you retry";

    private final V2ClientOptions options;
    private final String authorization;
    private final boolean requiresTls;
    private Consumer<String> requestLog = line -> {};
    private List<URI> endpoints;
    private int current;
    private @Nullable SSLSocketFactory tls;
    private @Nullable V2Connection connection;

    /**
     * Creates a client, which connects on first use.
     *
     * @throws IllegalArgumentException if an endpoint is invalid, or a TLS file can't be used
     */
    public V2Client(V2ClientOptions options) {
        this.options = options;
        boolean hasTlsFiles = options.tls().authorities().isPresent()
                || options.tls().certificate().isPresent();
        this.endpoints = parse(options.endpoints(), hasTlsFiles ? "https://" : "http://");
        this.authorization = options.credentials().isEmpty()
                ? ""
                : "Basic " + Base64.getEncoder().encodeToString(ByteText.bytes(options.credentials()));
        this.requiresTls =
                !authorization.isEmpty() && (hasTlsFiles || endpoints.stream().allMatch(V2Connection::isSecure));
        if (hasTlsFiles) {
            tls = options.tls().loadForSockets();
        }
    }

    private V2Client(V2Client original) {
        this.options = original.options;
        this.authorization = original.authorization;
        this.requiresTls = original.requiresTls;
        this.endpoints = original.endpoints;
        this.current = original.current;
        this.tls = original.tls;
    }

    /** Another client with the same settings and endpoints, and without a request log. */
    public V2Client copy() {
        return new V2Client(this);
    }

    private static List<URI> parse(List<String> urls, String defaultScheme) {
        List<URI> parsed = new ArrayList<>();
        for (String url : urls) {
            parsed.add(parse(url.strip(), defaultScheme));
        }
        return parsed;
    }

    private static URI parse(String url, String defaultScheme) {
        String complete = url.contains("://") ? url : defaultScheme + url;
        String problem =
                "invalid endpoint " + GoStringLiterals.quote(url) + "; use a URL such as http://127.0.0.1:2379";
        try {
            URI parsed = new URI(complete.endsWith("/") ? complete.substring(0, complete.length() - 1) : complete);
            boolean isHttp = "http".equals(parsed.getScheme()) || V2Connection.isSecure(parsed);
            if (!isHttp || !V2Connection.hasAddress(parsed)) {
                throw new IllegalArgumentException(problem);
            }
            return parsed;
        } catch (URISyntaxException malformed) {
            throw new IllegalArgumentException(problem, malformed);
        }
    }

    /** Reports each request as a command line of curl. */
    public void logRequests(Consumer<String> log) {
        requestLog = log;
    }

    public List<String> endpoints() {
        List<String> urls = new ArrayList<>();
        for (URI endpoint : endpoints) {
            urls.add(endpoint.toString());
        }
        return urls;
    }

    /**
     * The members of the cluster.
     *
     * @throws V2CallException if the request fails
     */
    public List<V2JsonObject> members() throws InterruptedException {
        return send(new V2Request("GET", "/v2/members")).json().objects("members");
    }

    /**
     * Replaces the endpoints by the client URLs that the members publish. If they publish none that this client can
     * use, the endpoints stay. A client that uses only TLS keeps doing so, or it would send its password in the clear.
     *
     * @throws V2CallException if the members can't be listed
     */
    public void synchronizeEndpoints() throws InterruptedException {
        List<URI> published = new ArrayList<>();
        for (V2JsonObject member : members()) {
            for (String url : member.strings("clientURLs")) {
                try {
                    published.add(parse(url, "http://"));
                } catch (IllegalArgumentException unusable) {
                    // A Unix socket, for example. The other URLs are enough.
                }
            }
        }
        if (endpoints.stream().allMatch(V2Connection::isSecure)) {
            published.removeIf(url -> !V2Connection.isSecure(url));
        }
        if (!published.isEmpty()) {
            current = Math.max(0, published.indexOf(endpoints.get(current)));
            endpoints = published;
        }
    }

    /**
     * Sends a request to the cluster and reads the whole response.
     *
     * @throws V2CallException if no endpoint gives a response, or only one with a server error
     */
    public V2Response send(V2Request request) throws InterruptedException {
        return read(request, open(request));
    }

    /**
     * Sends a request to one endpoint, and returns the response whatever its status is.
     *
     * @throws V2CallException if there is no response
     */
    public V2Response sendTo(String url, V2Request request) throws InterruptedException {
        try {
            URI endpoint = parse(url, "http://");
            long deadline = deadline();
            return read(request, exchange(connect(endpoint, deadline), request, millis(Duration.ZERO, deadline)));
        } catch (IOException | IllegalArgumentException failure) {
            throw interruptedOrBroken(failure, request);
        }
    }

    V2Response read(V2Request request, Response response) throws InterruptedException {
        try {
            return new V2Response(
                    response.status(),
                    storeIndex(response),
                    ByteText.of(response.body().readAllBytes()));
        } catch (IOException broken) {
            throw interruptedOrBroken(broken, request);
        }
    }

    static long storeIndex(Response response) {
        try {
            return Long.parseLong(response.headers().getOrDefault("x-etcd-index", "0"));
        } catch (NumberFormatException malformed) {
            throw V2Response.invalid("");
        }
    }

    /** The exception for a response that has broken off. */
    V2CallException interruptedOrBroken(Exception failure, V2Request request) throws InterruptedException {
        disconnect();
        String text = failure instanceof SocketTimeoutException ? DEADLINE_EXCEEDED : describe(failure);
        return new V2CallException(Kind.UNAVAILABLE, text, request.isWrite() ? OUTCOME_UNKNOWN : "");
    }

    /** Tries the endpoints in turn, and returns the first response that isn't a server error, with an unread body. */
    Response open(V2Request request) throws InterruptedException {
        long deadline = deadline();
        List<String> errors = new ArrayList<>();
        boolean isAnyReached = false;
        boolean isUntrusted = false;
        while (errors.size() < endpoints.size()) {
            URI endpoint = endpoints.get(current);
            requestLog.accept("cURL Command: curl -X " + request.method() + " " + endpoint + request.target()
                    + (request.hasBody() ? " -d " + GoStringLiterals.quote(request.body()) : ""));
            boolean isSent = false;
            try {
                V2Connection connected = connect(endpoint, deadline);
                isSent = true;
                int timeout = request.isWatch() ? 0 : millis(options.responseTimeout(), deadline);
                Response response = exchange(connected, request, timeout);
                if (response.status() / 100 != 5) {
                    return response;
                }
                errors.add(serverError(endpoint, response));
            } catch (SocketTimeoutException silence) {
                errors.add("client: endpoint " + endpoint + " exceeded header timeout");
            } catch (IOException failure) {
                errors.add(describe(failure));
                isUntrusted |= isUnknownAuthority(failure);
                isAnyReached |= !(failure instanceof DialException);
            }
            isAnyReached |= isSent;
            disconnect();
            current = (current + 1) % endpoints.size();
            if (isSent && request.isWrite()) {
                throw V2CallException.unavailable(Kind.UNAVAILABLE, errors, OUTCOME_UNKNOWN, isUntrusted);
            }
            if (!request.isWatch() && System.nanoTime() - deadline >= 0) {
                throw new V2CallException(Kind.UNREACHABLE, DEADLINE_EXCEEDED, "");
            }
            deadline = request.isWatch() ? deadline() : deadline;
        }
        throw V2CallException.unavailable(isAnyReached ? Kind.UNAVAILABLE : Kind.UNREACHABLE, errors, "", isUntrusted);
    }

    private static String serverError(URI endpoint, Response response) throws IOException {
        String body = ByteText.of(response.body().readAllBytes());
        String reason = V2JsonObject.parse(body)
                .map(error -> error.string(error.string("cause").isEmpty() ? "message" : "cause"))
                .orElse("");
        return "client: etcd member " + endpoint + " returns server error ["
                + (reason.isEmpty() ? Integer.toString(response.status()) : reason) + "]";
    }

    private Response exchange(V2Connection connected, V2Request request, int timeoutMillis) throws IOException {
        connected.setReadTimeout(timeoutMillis);
        Response response = connected.exchange(request, authorization);
        connected.setReadTimeout(request.isWatch() ? 0 : millis(Duration.ZERO, deadline()));
        return response;
    }

    private V2Connection connect(URI endpoint, long deadline) throws IOException {
        if (connection != null && connection.isReusableFor(endpoint)) {
            return connection;
        }
        if (requiresTls && !V2Connection.isSecure(endpoint)) {
            throw new DialException(endpoint, new IOException("the password is not sent without TLS; use https://"));
        }
        close();
        V2Connection opened = new V2Connection(endpoint);
        connection = opened;
        try {
            opened.connect(millis(options.connectTimeout(), deadline));
        } catch (IOException failure) {
            throw new DialException(endpoint, failure);
        }
        if (V2Connection.isSecure(endpoint)) {
            if (tls == null) {
                tls = options.tls().loadForSockets();
            }
            // Names from SRV records end with a dot, and those in certificates don't.
            String host = V2Connection.host(endpoint).replaceFirst("\\.$", "");
            opened.startTls(tls, options.tls().serverName().orElse(host), millis(options.connectTimeout(), deadline));
        }
        return opened;
    }

    private long deadline() {
        Duration total = options.totalTimeout();
        return System.nanoTime() + (isLimit(total) ? total.toNanos() : Long.MAX_VALUE / 2);
    }

    private static boolean isLimit(Duration timeout) {
        return timeout.compareTo(Duration.ZERO) > 0;
    }

    /** The socket timeout that ends with this timeout or just after the deadline, whichever comes first. */
    private static int millis(Duration timeout, long deadline) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()) + 1;
        long millis = isLimit(timeout) ? Math.min(left, timeout.toMillis()) : left;
        return (int) Math.max(1, Math.min(millis, Integer.MAX_VALUE));
    }

    private static String describe(Exception failure) {
        if (isUnknownAuthority(failure)) {
            return "x509: certificate signed by unknown authority";
        }
        return ByteText.ofUnicode(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    }

    /** Closes the connection after a failure, which may be due to an interrupt. */
    private void disconnect() throws InterruptedException {
        close();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Closes the connection. A further request opens a new one. */
    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    /** No connection could be established. The message has the wording of Go. */
    private static final class DialException extends IOException {
        private static final long serialVersionUID = 1;

        DialException(URI endpoint, IOException cause) {
            super(text(V2Connection.host(endpoint), V2Connection.port(endpoint), cause), cause);
        }

        private static String text(String host, int port, IOException cause) {
            if (cause instanceof UnknownHostException) {
                return "dial tcp: lookup " + host + ": no such host";
            }
            String reason = cause instanceof SocketTimeoutException
                    ? "i/o timeout"
                    : "connect: " + describe(cause).toLowerCase(Locale.ROOT);
            return "dial tcp " + host + ":" + port + ": " + reason;
        }
    }

    /** Whether a handshake failed because no trusted CA has signed the certificate of the server. */
    private static boolean isUnknownAuthority(Exception failure) {
        if (!(failure instanceof SSLException)) {
            return false;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathValidatorException invalid) {
                return invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                        || invalid.getReason() == BasicReason.INVALID_SIGNATURE;
            }
            if (cause instanceof CertPathBuilderException) {
                return true;
            }
        }
        return false;
    }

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
}
