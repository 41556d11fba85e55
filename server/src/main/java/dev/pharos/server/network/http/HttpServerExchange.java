package dev.pharos.server.network.http;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.server.network.limits.ReceiveBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessageDecoderResult;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/**
 * One HTTP request and its response. Owned by the event loop of the connection. Other threads may only call
 * {@link #respond}, submit tasks, and read the properties of the request and the connection.
 */
public final class HttpServerExchange {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    // Netty's constants are in lower case, which scripts that search for headers don't expect.
    private static final String CONNECTION = "Connection";
    private static final int PARAMETER_BYTES = 200;
    private static final int HEADER_BYTES = 140;

    /** A body up to this size is copied behind the head: the kernel sends one buffer faster than two. */
    private static final int MAX_COPIED_BYTES = 16 * 1024;

    private record FormattedDate(long second, String text) {}

    /** A cache for all connections: the header changes once per second, and formatting it takes long. */
    private static volatile FormattedDate lastDate = new FormattedDate(0, "");

    /** The operations of the connection for the current exchange. */
    interface Connection {
        /** The response has ended. */
        void onResponseEnded();

        /** The body was paused or resumed. */
        void onReadingChanged();

        void switchProtocol(ProtocolUpgrade upgrade, HttpRequest request);
    }

    private final ChannelHandlerContext ctx;
    private final HttpRequest request;
    private final RequestHead head;
    private final Connection connection;
    private final ResponseHeaders responseHeaders = new ResponseHeaders();
    private ExchangeListener listener = ExchangeListener.IGNORING;
    private Runnable beforeResponse = () -> {};
    private boolean keepAlive;
    private boolean bodyRead;
    private boolean started;
    private boolean ended;
    private boolean disconnectReported;
    private boolean bodyPaused;
    private long discardedBytes;
    private long bufferedBytes;

    HttpServerExchange(ChannelHandlerContext ctx, HttpRequest request, Connection connection) {
        this.ctx = ctx;
        this.request = request;
        this.head = RequestHead.of(request);
        this.connection = connection;
        this.keepAlive = HttpUtil.isKeepAlive(request);
    }

    public RequestHead head() {
        return head;
    }

    /** The path and the query as they were sent, with one character for each byte. */
    public String target() {
        return RequestHead.withoutOrigin(request.uri());
    }

    /** Whether a response can still be sent. */
    public boolean isConnected() {
        return ctx.channel().isActive();
    }

    public SocketAddress remoteAddress() {
        return ctx.channel().remoteAddress();
    }

    /** Whether the listener is bound to a loopback address. */
    public boolean isFromLoopbackListener() {
        Channel listener = ctx.channel().parent();
        return listener != null
                && listener.localAddress() instanceof InetSocketAddress tcp
                && tcp.getAddress().isLoopbackAddress();
    }

    /** The TLS session of the connection; empty without TLS. */
    public Optional<SSLSession> tlsSession() {
        return Optional.ofNullable(ctx.pipeline().get(SslHandler.class))
                .map(tls -> tls.engine().getSession());
    }

    /** The event loop of the connection. */
    public EventExecutor executor() {
        return ctx.executor();
    }

    /** Allocates direct buffers. Its {@link OutOfMemoryError} does not end the process, so callers must handle it. */
    public ByteBufAllocator allocator() {
        return ctx.alloc();
    }

    /** Runs a task on the event loop later. */
    public Future<?> schedule(Runnable task, Duration delay) {
        return ctx.executor().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Adds a header to the response, whatever it will be. */
    public void addHeader(String name, String value) {
        responseHeaders.set(name, value);
    }

    /** Sends a complete response. Thread-safe. Has no effect if the client is gone or a response has started. */
    public void respond(CompleteHttpResponse httpResponse) {
        respond(httpResponse, () -> {});
    }

    /** Responds to a request whose body doesn't matter, and returns the listener for its handler to return. */
    public ExchangeListener respondAndIgnoreBody(CompleteHttpResponse response) {
        respond(response);
        return ExchangeListener.IGNORING;
    }

    /**
     * Sends a complete response.
     *
     * @param onSent runs when the response is sent or dropped
     */
    public void respond(CompleteHttpResponse httpResponse, Runnable onSent) {
        if (ctx.executor().inEventLoop()) {
            respondOnLoop(httpResponse, onSent);
        } else {
            ctx.executor().execute(() -> respondOnLoop(httpResponse, onSent));
        }
    }

    private void respondOnLoop(CompleteHttpResponse httpResponse, Runnable onSent) {
        beforeResponse.run();
        if (started || ended || !ctx.channel().isActive()) {
            httpResponse.body().release();
            onSent.run();
            return;
        }
        int status = httpResponse.status();
        ByteBuf body = httpResponse.body();
        completeHeaders(httpResponse.headers());
        if (status != HttpResponseStatus.NO_CONTENT.code()) {
            responseHeaders.set("Content-Length", Integer.toString(body.readableBytes()));
        }
        byte[] encodedHead = responseHeaders.encode(statusOf(status));
        int bodyBytes = allowsBody(status) ? body.readableBytes() : 0;
        int copiedBytes = bodyBytes <= MAX_COPIED_BYTES ? bodyBytes : 0;
        ByteBuf last;
        try {
            last = ctx.alloc().ioBuffer(encodedHead.length + copiedBytes);
        } catch (OutOfMemoryError exhausted) {
            body.release();
            onSent.run();
            abort();
            return;
        }
        last.writeBytes(encodedHead).writeBytes(body, body.readerIndex(), copiedBytes);
        if (copiedBytes == bodyBytes) {
            body.release();
        } else {
            detach(ctx.write(last));
            last = body;
        }
        started = true;
        markEnded();
        ctx.writeAndFlush(last).addListener(written -> onSent.run());
        connection.onResponseEnded();
    }

    private boolean allowsBody(int status) {
        return !head.method().equals("HEAD")
                && status != HttpResponseStatus.NO_CONTENT.code()
                && status != HttpResponseStatus.NOT_MODIFIED.code();
    }

    /** Starts a response of unknown length. */
    public void startResponse(int status, Map<String, String> headers) {
        beforeResponse.run();
        started = true;
        completeHeaders(headers);
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, statusOf(status));
        responseHeaders.copyTo(response.headers());
        if (request.protocolVersion().isKeepAliveDefault()) {
            response.headers().set("Transfer-Encoding", "chunked");
        } else {
            keepAlive = false;
            response.headers().set(CONNECTION, "close");
        }
        detach(ctx.writeAndFlush(response));
    }

    public boolean hasBegun() {
        return started;
    }

    /**
     * Writes a part of the response and takes ownership of the buffer. If {@link #isWritable} returns false, wait for
     * {@link ExchangeListener#onWritable}.
     */
    public void write(ByteBuf chunk) {
        if (ended || head.method().equals("HEAD")) {
            chunk.release();
        } else {
            detach(ctx.writeAndFlush(new DefaultHttpContent(chunk)));
        }
    }

    /**
     * Writes a part of the response and takes ownership of the buffer.
     *
     * @param onSent runs when the part is sent or dropped
     */
    public void write(ByteBuf chunk, Runnable onSent) {
        if (ended) {
            chunk.release();
            onSent.run();
        } else {
            ctx.writeAndFlush(new DefaultHttpContent(chunk)).addListener(written -> onSent.run());
        }
    }

    public boolean isWritable() {
        return ctx.channel().isWritable();
    }

    /** Ends a response that was started with {@link #startResponse}. */
    public void endResponse() {
        if (!ended) {
            markEnded();
            detach(ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
            connection.onResponseEnded();
        }
    }

    /** Aborts the response by closing the connection, so that the client notices that it is incomplete. */
    public void abort() {
        beforeResponse.run();
        markEnded();
        detach(ctx.close());
    }

    /** Closes the connection at once. With TLS, {@link #abort} would first wait for the client to read. */
    void disconnect() {
        ConnectionCloser.abort(ctx.channel());
    }

    /** Stops reading the body until {@link #resumeBody}. Data that was already read is still delivered. */
    public void pauseBody() {
        setPaused(true);
    }

    public void resumeBody() {
        setPaused(false);
    }

    private void setPaused(boolean paused) {
        if (bodyPaused != paused) {
            bodyPaused = paused;
            connection.onReadingChanged();
        }
    }

    /** The announced length of the body; 0 if unknown. */
    long contentLength() {
        return HttpUtil.getContentLength(request, 0L);
    }

    /**
     * Sets how many bytes of the incomplete body the listener buffers now. If all connections together buffer too much,
     * the largest are rejected, and their listeners are told that the client is gone.
     */
    public void setBufferedBytes(long bytes) {
        bufferedBytes = bytes;
    }

    /** Switches the connection to another protocol instead of responding. Call it only after the body has ended. */
    public void upgrade(ProtocolUpgrade upgrade) {
        markEnded();
        started = true;
        connection.switchProtocol(upgrade, request);
    }

    /** The exchange stays until the rest of the body has arrived, so it must not keep the listener's buffers. */
    private void markEnded() {
        ended = true;
        listener = ExchangeListener.IGNORING;
    }

    private void completeHeaders(Map<String, String> headers) {
        headers.forEach(responseHeaders::set);
        responseHeaders.set("Date", currentDate());
        if (!keepAlive) {
            responseHeaders.set(CONNECTION, "close");
        } else if (!request.protocolVersion().isKeepAliveDefault()) {
            responseHeaders.set(CONNECTION, "keep-alive");
        }
    }

    private static String currentDate() {
        long second = System.currentTimeMillis() / 1000;
        FormattedDate date = lastDate;
        if (date.second() != second) {
            date = new FormattedDate(second, DATE.format(Instant.ofEpochSecond(second)));
            lastDate = date;
        }
        return date.text();
    }

    private static HttpResponseStatus statusOf(int status) {
        return status == 499
                ? new HttpResponseStatus(499, "Client Closed Request")
                : HttpResponseStatus.valueOf(status);
    }

    // Methods for the connection.

    void setListener(ExchangeListener listener) {
        if (!ended) {
            this.listener = listener;
        }
    }

    ExchangeListener listener() {
        return listener;
    }

    void markBodyRead() {
        bodyRead = true;
    }

    boolean isBodyRead() {
        return bodyRead;
    }

    boolean isBodyPaused() {
        return bodyPaused && !ended;
    }

    /** The memory that the body and a long head use until the exchange is over. */
    long bufferedBytes() {
        return (ended ? 0 : bufferedBytes) + headBytes();
    }

    /** About how much memory the head uses. A short parameter or header takes much more as objects than as text. */
    public long headBytes() {
        long text = request.decoderResult() instanceof HttpMessageDecoderResult sizes ? 2L * sizes.totalSize() : 0;
        return text
                + (long) PARAMETER_BYTES * head.query().count()
                + (long) HEADER_BYTES * request.headers().size();
    }

    boolean hasBody() {
        return HttpUtil.isTransferEncodingChunked(request) || HttpUtil.getContentLength(request, 0L) > 0;
    }

    boolean isResponseEnded() {
        return ended;
    }

    boolean keepAlive() {
        return keepAlive;
    }

    void disableKeepAlive() {
        keepAlive = false;
    }

    long discard(int bytes) {
        discardedBytes += bytes;
        return discardedBytes;
    }

    /** Sets an action for each attempt of the handler to respond or to abort, even if the client is gone. */
    void beforeResponse(Runnable action) {
        beforeResponse = action;
    }

    void reportDisconnect() {
        if (!ended && !disconnectReported) {
            disconnectReported = true;
            listener.onDisconnect();
        }
    }

    /** Takes over an HTTP connection for another protocol, such as WebSocket. Called on the event loop. */
    @FunctionalInterface
    public interface ProtocolUpgrade {
        /**
         * Installs the handlers of the new protocol after the given context, which is removed afterwards.
         *
         * @param request the upgrade request, without a body; must not be released
         * @param budget memory for incomplete messages of the new protocol
         */
        void takeOver(ChannelHandlerContext ctx, FullHttpRequest request, ReceiveBudget budget);
    }

    /**
     * The headers of a response, in the order in which they were first set. Netty's headers hash and validate each
     * character of them, which took a tenth of the time of a short request. Owned by the event loop of the connection.
     */
    private static final class ResponseHeaders {
        private static final int INITIAL_CAPACITY = 12;
        private static final String OK_LINE = statusLine(HttpResponseStatus.OK);

        /** Each name is followed by its value. */
        private String[] fields = new String[2 * INITIAL_CAPACITY];

        private int size;

        /**
         * Adds a header, or replaces its value. The name is not checked, so it must not come from a client.
         *
         * @throws IllegalArgumentException if the value has a line break, with which a client could forge headers or
         *     responses, or a character that becomes one when it is cut to a byte
         */
        void set(String name, String value) {
            if (!isOneLine(value)) {
                throw new IllegalArgumentException("an HTTP response header must not contain a line break");
            }
            for (int i = 0; i < size; i += 2) {
                if (fields[i].equalsIgnoreCase(name)) {
                    fields[i + 1] = value;
                    return;
                }
            }
            if (size == fields.length) {
                fields = Arrays.copyOf(fields, 2 * size);
            }
            fields[size++] = name;
            fields[size++] = value;
        }

        private static boolean isOneLine(String value) {
            for (int i = 0; i < value.length(); i++) {
                byte sent = (byte) value.charAt(i);
                if (sent == '\n' || sent == '\r') {
                    return false;
                }
            }
            return true;
        }

        void copyTo(HttpHeaders headers) {
            for (int i = 0; i < size; i += 2) {
                headers.add(fields[i], fields[i + 1]);
            }
        }

        /** Returns the status line, the headers and the empty line after them. */
        byte[] encode(HttpResponseStatus status) {
            String statusLine = status.equals(HttpResponseStatus.OK) ? OK_LINE : statusLine(status);
            int length = statusLine.length() + 4;
            for (int i = 0; i < size; i++) {
                length += fields[i].length() + 2;
            }
            byte[] head = new byte[length];
            int at = put(head, 0, statusLine, '\r', '\n');
            for (int i = 0; i < size; i += 2) {
                at = put(head, at, fields[i], ':', ' ');
                at = put(head, at, fields[i + 1], '\r', '\n');
            }
            put(head, at, "", '\r', '\n');
            return head;
        }

        private static String statusLine(HttpResponseStatus status) {
            return "HTTP/1.1 " + status.code() + " " + status.reasonPhrase();
        }

        /** Writes a string and the two characters that end it. Returns the position after them. */
        // The method is deprecated because it ignores charsets, which makes it a plain copy for ISO 8859-1.
        @SuppressWarnings("deprecation")
        private static int put(byte[] head, int at, String text, char first, char second) {
            int end = at + text.length();
            text.getBytes(0, text.length(), head, at);
            head[end] = (byte) first;
            head[end + 1] = (byte) second;
            return end + 2;
        }
    }
}
