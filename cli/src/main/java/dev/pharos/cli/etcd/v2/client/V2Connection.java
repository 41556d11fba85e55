package dev.pharos.cli.etcd.v2.client;

import dev.pharos.runtime.text.ByteText;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * One HTTP/1.1 connection, with one request at a time. The JDK's clients don't fit: {@code HttpURLConnection} silently
 * repeats requests after a broken connection, and {@code HttpClient} takes longer to start than a command takes to run.
 */
final class V2Connection implements AutoCloseable {
    private static final int MAX_LINE_BYTES = 16 * 1024;
    private static final int MAX_HEADERS = 200;
    private static final int MAX_PORT = 65_535;
    private static final Pattern ADDRESS = Pattern.compile("(\\[.+]|[^:@]+)(:[0-9]{1,5})?");

    /** A server may close an idle connection, and a write that meets this has an unknown outcome. */
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final URI endpoint;
    private final Socket plain;
    private Socket socket;
    private InputStream in = InputStream.nullInputStream();
    private boolean isIdle;
    private long idleSince;

    /**
     * The response to a request. Its body is valid until the next request.
     *
     * @param headers by their names in lower case
     */
    record Response(int status, Map<String, String> headers, InputStream body) {}

    V2Connection(URI endpoint) throws IOException {
        this.endpoint = endpoint;
        // The socket of a channel reacts to interrupts.
        this.plain = SocketChannel.open().socket();
        this.socket = plain;
    }

    static boolean isSecure(URI endpoint) {
        return "https".equals(endpoint.getScheme());
    }

    /** Whether the URL has a host and a valid port. {@link URI} itself rejects host names with an underscore. */
    static boolean hasAddress(URI endpoint) {
        String authority = endpoint.getRawAuthority();
        return authority != null && ADDRESS.matcher(authority).matches() && port(endpoint) <= MAX_PORT;
    }

    static String host(URI endpoint) {
        String authority = endpoint.getRawAuthority();
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    }

    static int port(URI endpoint) {
        String port = endpoint.getRawAuthority().substring(host(endpoint).length());
        int standard = isSecure(endpoint) ? 443 : 80;
        return port.isEmpty() ? standard : Integer.parseInt(port.substring(1));
    }

    void connect(int timeoutMillis) throws IOException {
        plain.setTcpNoDelay(true);
        plain.setKeepAlive(true);
        plain.connect(new InetSocketAddress(host(endpoint), port(endpoint)), timeoutMillis);
        in = new BufferedInputStream(plain.getInputStream());
    }

    /** Starts TLS, and checks that the certificate of the server has this name. */
    void startTls(SSLSocketFactory factory, String serverName, int timeoutMillis) throws IOException {
        SSLSocket secure = (SSLSocket) factory.createSocket(plain, serverName, port(endpoint), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        setReadTimeout(timeoutMillis);
        secure.startHandshake();
        socket = secure;
        in = new BufferedInputStream(secure.getInputStream());
    }

    /** Sets the longest time without data from the server; 0 for no limit. */
    void setReadTimeout(int millis) throws IOException {
        plain.setSoTimeout(millis);
    }

    boolean isReusableFor(URI wanted) {
        return isIdle && endpoint.equals(wanted) && System.nanoTime() - idleSince < MAX_IDLE_NANOS;
    }

    /**
     * Sends a request and reads the headers of the response.
     *
     * @param authorization the value of that header; empty for none
     */
    Response exchange(V2Request request, String authorization) throws IOException {
        isIdle = false;
        String body = request.body();
        StringBuilder text = new StringBuilder(request.method()).append(' ');
        text.append(endpoint.getRawPath()).append(request.target()).append(" HTTP/1.1\r\n");
        text.append("Host: ").append(endpoint.getRawAuthority()).append("\r\n");
        if (!authorization.isEmpty()) {
            text.append("Authorization: ").append(authorization).append("\r\n");
        }
        if (request.isWrite()) {
            text.append("Content-Type: ").append(request.contentType()).append("\r\n");
            text.append("Content-Length: ").append(body.length()).append("\r\n");
        }
        text.append("\r\n").append(body);
        socket.getOutputStream().write(ByteText.bytes(text.toString()));
        return readResponse();
    }

    private Response readResponse() throws IOException {
        String first = readLine();
        if (!first.startsWith("HTTP/1.") || first.length() < 12) {
            throw new ProtocolException("malformed HTTP response");
        }
        int status = (int) parseNumber(first.substring(9, 12), 10);
        Map<String, String> headers = readHeaders();
        boolean isKeptAlive = first.startsWith("HTTP/1.1") && !"close".equalsIgnoreCase(headers.get("connection"));
        if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) {
            return new Response(status, headers, new Body(Framing.CHUNKS, 0, isKeptAlive));
        }
        String length = status == 204 ? "0" : headers.get("content-length");
        Body body = length == null
                ? new Body(Framing.CLOSE, Long.MAX_VALUE, false)
                : new Body(Framing.LENGTH, parseNumber(length, 10), isKeptAlive);
        return new Response(status, headers, body);
    }

    private Map<String, String> readHeaders() throws IOException {
        Map<String, String> headers = new HashMap<>();
        for (int count = 0; count < MAX_HEADERS; count++) {
            String line = readLine();
            if (line.isEmpty()) {
                return headers;
            }
            int colon = Math.max(0, line.indexOf(':'));
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        throw new ProtocolException("too many headers in the HTTP response");
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("unexpected EOF");
            }
            if (line.length() == MAX_LINE_BYTES) {
                throw new ProtocolException("malformed HTTP response");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static long parseNumber(String text, int radix) throws ProtocolException {
        try {
            long number = Long.parseLong(text, radix);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException invalid) {
            // Reported below, like a negative number.
        }
        throw new ProtocolException("malformed HTTP response");
    }

    @Override
    public void close() {
        isIdle = false;
        try {
            plain.close();
        } catch (IOException ignored) {
            // Nothing is left to send or to receive.
        }
    }

    /** How the end of a body is marked. */
    private enum Framing {
        LENGTH,
        CHUNKS,
        CLOSE
    }

    /** The body of a response. A connection that ends before its body does causes an {@link EOFException}. */
    private final class Body extends InputStream {
        private final Framing framing;
        private final boolean isKeptAlive;

        /** The unread bytes of the body, or of the current chunk. */
        private long remaining;

        private boolean isInChunk;
        private boolean isFinished;

        Body(Framing framing, long length, boolean isKeptAlive) {
            this.framing = framing;
            this.remaining = length;
            this.isKeptAlive = isKeptAlive;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (isFinished || (remaining == 0 && !startChunk())) {
                return finish();
            }
            int count = in.read(buffer, offset, (int) Math.min(length, remaining));
            if (count >= 0) {
                remaining -= count;
                return count;
            }
            if (framing != Framing.CLOSE) {
                throw new EOFException("unexpected EOF");
            }
            return finish();
        }

        private boolean startChunk() throws IOException {
            if (framing != Framing.CHUNKS) {
                return false;
            }
            if (isInChunk) {
                readLine();
            }
            isInChunk = true;
            String size = readLine();
            remaining = parseNumber(size.indexOf(';') < 0 ? size : size.substring(0, size.indexOf(';')), 16);
            if (remaining == 0) {
                readHeaders();
            }
            return remaining > 0;
        }

        private int finish() {
            if (!isFinished) {
                isFinished = true;
                isIdle = isKeptAlive;
                idleSince = System.nanoTime();
            }
            return -1;
        }
    }
}
