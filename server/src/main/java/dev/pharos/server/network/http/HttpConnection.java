package dev.pharos.server.network.http;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.server.network.http.HttpServerExchange.ProtocolUpgrade;
import dev.pharos.server.network.limits.ConnectionActivity;
import dev.pharos.server.network.limits.ReceiveAccount;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Handles one HTTP/1.1 connection. Requests are processed one after the other: the next one starts when the previous
 * one has been read and its response sent. Each is passed as an {@link HttpServerExchange} to a {@link RequestHandler},
 * which responds immediately, later or in parts.
 *
 * <pre>
 *   request head --- RequestHandler ---> ExchangeListener (parts of the body, its end, client gone)
 *                                            |
 *   next request <--- response ended and body read --- HttpServerExchange (complete response, or in parts)
 * </pre>
 *
 * <p>Owned by the event loop of the channel. Only a complete response may be sent from other threads.
 */
public final class HttpConnection extends ChannelDuplexHandler {
    private static final System.Logger LOG = System.getLogger(HttpConnection.class.getName());
    private static final int MAX_LINE_BYTES = 16 * 1024;
    private static final int MAX_HEADER_BYTES = 32 * 1024;
    private static final int MAX_HEADERS = 100;
    private static final String TOO_MANY_HEADERS = "431 Request Header Fields Too Large";
    private static final int MAX_CHUNK_BYTES = 64 * 1024;

    /** Time limit for the request head, from its first byte. */
    private static final int HEAD_SECONDS = 30;

    /** Time after which a body without new data is considered abandoned. */
    private static final int STALLED_SECONDS = 60;

    private static final int IDLE_SECONDS = 300;

    /** Above this limit, pipelined requests stay in the client's socket; one read may exceed it. */
    private static final int MAX_WAITING_BYTES = 4 * 1024;

    /** An ignored body is read up to this limit, so that the connection can be reused. */
    private static final int MAX_DISCARDED_BYTES = 256 * 1024;

    /** How long a client may continue to send after the last response. A reset would make it lose the response. */
    private static final int LINGER_MILLIS = 5_000;

    /** How much the client may send in that time, so that a flood doesn't keep the event loop busy. */
    private static final int MAX_LINGER_BYTES = 4 * 1024 * 1024;

    /**
     * After the client has closed its side, time for the responses to pipelined requests. A streaming response may
     * never end, and the unread requests hide whether the client is still connected.
     */
    private static final int LAST_RESPONSES_MILLIS = 5_000;

    /** The heap memory of a closed connection with TLS, without its request. */
    private static final int CONNECTION_BYTES = 12 * 1024;

    /** Longer than a handler waits with the default timeouts. */
    private static final int ABANDONED_SECONDS = 30;

    private final RequestHandler handler;
    private final ReceiveBudget budget;
    private final PausableRequestDecoder decoder;
    private @Nullable ChannelHandlerContext context;
    private @Nullable ReceiveAccount account;
    private @Nullable ScheduledFuture<?> headDeadline;
    private @Nullable HttpServerExchange exchange;
    private boolean handlingInput;
    private boolean inputEnded;
    private boolean closing;
    private boolean lingering;
    private int idleSeconds;

    private HttpConnection(RequestHandler handler, ReceiveBudget budget) {
        this.handler = handler;
        this.budget = budget;
        HttpDecoderConfig limits = new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_LINE_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setMaxChunkSize(MAX_CHUNK_BYTES);
        this.decoder = new PausableRequestDecoder(limits, this::onRead);
    }

    /**
     * Adds the handlers of an HTTP/1.1 server to the end of a pipeline.
     *
     * @param budget memory for incomplete requests
     */
    public static void install(ChannelPipeline pipeline, RequestHandler handler, ReceiveBudget budget) {
        HttpConnection connection = new HttpConnection(handler, budget);
        pipeline.addLast(new IdleStateHandler(STALLED_SECONDS, 0, 0), connection.decoder)
                .addLast(ConnectionCloser.closingOnFailure(new BypassableResponseEncoder()))
                .addLast(connection);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        account = budget.open(ctx.channel(), () -> evict(ctx));
    }

    /** An idle client gets no error, because it would take that for the response to its next request. */
    private void evict(ChannelHandlerContext ctx) {
        if (exchange != null || decoder.isInsideHead()) {
            reject(ctx, "503 Service Unavailable: too many incomplete requests");
        } else if (!lingering) {
            linger(ctx);
        }
    }

    private void onRead() {
        if (context != null) {
            onAllDecoded(context);
        }
    }

    /** Called when all available data is decoded. */
    private void onAllDecoded(ChannelHandlerContext ctx) {
        if (lingering && decoder.discardedBytes() > MAX_LINGER_BYTES) {
            detach(ctx.close());
        }
        if (lingering || account == null) {
            return;
        }
        if (exchange == null && inputEnded) {
            closeAfterWrites(ctx);
        }
        if (exchange != null && inputEnded && decoder.undecodedBytes() == 0) {
            exchange.reportDisconnect();
        }
        updateHeadDeadline(ctx);
        account.setHeldBytes(decoder.heldBytes() + (exchange == null ? 0 : exchange.bufferedBytes()));
    }

    private void updateHeadDeadline(ChannelHandlerContext ctx) {
        if (exchange != null || !decoder.isInsideHead()) {
            cancelHeadDeadline();
        } else if (headDeadline == null) {
            headDeadline =
                    ctx.executor().schedule(() -> reject(ctx, "408 Request Timeout"), HEAD_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void cancelHeadDeadline() {
        if (headDeadline != null) {
            headDeadline.cancel(false);
            headDeadline = null;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            idleSeconds = 0;
            if (!lingering && message instanceof HttpObject part) {
                handlingInput = true;
                handleInput(ctx, part);
                handlingInput = false;
                advance(ctx);
            }
        } finally {
            handlingInput = false;
            ReferenceCountUtil.release(message);
        }
    }

    /** Continues with further requests, as far as the current exchange allows. */
    private void advance(ChannelHandlerContext ctx) {
        if (handlingInput) {
            return;
        }
        if (exchange != null && canFinish(exchange)) {
            finish(ctx, exchange);
        }
        regulateReading(ctx);
        if (!decoder.isReading()) {
            onAllDecoded(ctx);
        }
    }

    /** A request without a body always gets its end event together with its head. */
    private static boolean canFinish(HttpServerExchange current) {
        return current.isResponseEnded() && (current.isBodyRead() || (!current.keepAlive() && current.hasBody()));
    }

    private void finish(ChannelHandlerContext ctx, HttpServerExchange finished) {
        exchange = null;
        if (!finished.isBodyRead()) {
            linger(ctx);
        } else if (!finished.keepAlive() || closing) {
            closeAfterWrites(ctx);
        }
    }

    private void closeAfterWrites(ChannelHandlerContext ctx) {
        closing = true;
        ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private void handleInput(ChannelHandlerContext ctx, HttpObject next) {
        if (next.decoderResult().isFailure()) {
            rejectMalformed(ctx, next.decoderResult().cause());
        } else if (next instanceof HttpRequest request) {
            begin(ctx, request);
        } else if (next instanceof HttpContent content && exchange != null) {
            handleBody(exchange, content);
        }
    }

    private void begin(ChannelHandlerContext ctx, HttpRequest request) {
        if (request.headers().size() > MAX_HEADERS) {
            reject(ctx, TOO_MANY_HEADERS);
            return;
        }
        Optional<String> error = HostHeader.error(request);
        if (error.isPresent()) {
            reject(ctx, error.get());
            return;
        }
        HttpServerExchange started = new HttpServerExchange(ctx, request, new ExchangeConnection(ctx));
        if (budget.hasTooManyAbandoned(started.remoteAddress()) && !handler.isLeaseRenewal(started.head())) {
            reject(ctx, "503 Service Unavailable: this address has abandoned too many requests; retry later");
            return;
        }
        exchange = started;
        if (closing) {
            started.disableKeepAlive();
        }
        runGuarded(started, () -> started.setListener(handler.handle(started)));
        if (HttpUtil.is100ContinueExpected(request)) {
            if (started.isResponseEnded()) {
                // The client may or may not send the body now, so the next request can't be found reliably.
                started.disableKeepAlive();
            } else {
                detach(ctx.writeAndFlush(
                        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE)));
            }
        }
    }

    /** An error in the handler of one request must not affect the others on the connection. */
    private static void runGuarded(HttpServerExchange current, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException broken) {
            LOG.log(System.Logger.Level.ERROR, "the handler of an HTTP request failed", broken);
            if (current.hasBegun()) {
                current.abort();
            } else {
                current.respond(CompleteHttpResponse.error(500, "500 Internal Server Error"));
            }
        }
    }

    private static void handleBody(HttpServerExchange reading, HttpContent content) {
        if (content.content().isReadable()) {
            if (!reading.isResponseEnded()) {
                runGuarded(reading, () -> reading.listener().onData(content.content()));
            } else if (reading.discard(content.content().readableBytes()) > MAX_DISCARDED_BYTES) {
                reading.disableKeepAlive();
            }
        }
        if (content instanceof LastHttpContent) {
            reading.markBodyRead();
            if (!reading.isResponseEnded()) {
                runGuarded(reading, () -> reading.listener().onEnd());
            }
        }
    }

    private void rejectMalformed(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof TooLongHttpHeaderException) {
            reject(ctx, TOO_MANY_HEADERS);
        } else if (cause instanceof TooLongHttpLineException) {
            reject(ctx, "414 Request-URI Too Long");
        } else {
            reject(ctx, "400 Bad Request");
        }
    }

    /** Sends an error response and closes the connection, because the rest of the input can't be interpreted. */
    private void reject(ChannelHandlerContext ctx, String text) {
        if (lingering) {
            return;
        }
        HttpServerExchange broken = exchange;
        exchange = null;
        if (broken != null) {
            abandon(ctx, broken);
        }
        if (broken == null || !broken.hasBegun()) {
            detach(ctx.write(rejection(text)));
        }
        linger(ctx);
    }

    private static DefaultFullHttpResponse rejection(String text) {
        int status = Integer.parseInt(text.substring(0, 3));
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(status),
                Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
        response.headers()
                .set("Content-Type", CompleteHttpResponse.TEXT)
                .set("Connection", "close")
                .set("Content-Length", response.content().readableBytes());
        return response;
    }

    /**
     * Sends the pending responses and continues to read for a moment. Otherwise a client that is still sending would
     * lose its response.
     */
    private void linger(ChannelHandlerContext ctx) {
        lingering = true;
        cancelHeadDeadline();
        decoder.discardRest();
        if (account != null) {
            account.setHeldBytes(0);
        }
        ctx.channel().config().setAutoRead(true);
        ctx.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(sent -> detach(((DuplexChannel) ctx.channel()).shutdownOutput()));
        closeAfter(ctx, LINGER_MILLIS);
    }

    /** Closes the connection after a delay. If it ends earlier, the timer does not keep it in memory. */
    private static void closeAfter(ChannelHandlerContext ctx, long millis) {
        ScheduledFuture<?> timer = ctx.executor().schedule(() -> detach(ctx.close()), millis, TimeUnit.MILLISECONDS);
        ctx.channel().closeFuture().addListener(closed -> timer.cancel(false));
    }

    private void regulateReading(ChannelHandlerContext ctx) {
        if (isIdle()) {
            ConnectionActivity.of(ctx.channel()).markWaiting();
        } else {
            ConnectionActivity.of(ctx.channel()).markServing();
        }
        if (lingering) {
            return;
        }
        // If the client doesn't read its responses, no further requests are processed.
        boolean isWanted = exchange == null
                ? !closing && ctx.channel().isWritable()
                : !exchange.isBodyRead() && !exchange.isBodyPaused();
        boolean mayWait = exchange == null || !exchange.isBodyPaused();
        ctx.channel().config().setAutoRead(isWanted || (mayWait && decoder.undecodedBytes() <= MAX_WAITING_BYTES));
        decoder.setEnabled(isWanted);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            onInputEnd(ctx);
        } else if (event instanceof IdleStateEvent) {
            idleSeconds += STALLED_SECONDS;
            if (idleSeconds >= (exchange == null ? IDLE_SECONDS : STALLED_SECONDS) && isIdle()) {
                detach(ctx.close());
            }
        }
    }

    private void onInputEnd(ChannelHandlerContext ctx) {
        if (lingering) {
            detach(ctx.close());
            return;
        }
        advance(ctx);
        if (exchange != null && !exchange.isBodyRead() && decoder.undecodedBytes() == 0) {
            // The rest of the body will never arrive.
            exchange.reportDisconnect();
            detach(ctx.close());
        } else if (decoder.undecodedBytes() > 0) {
            closeAfter(ctx, LAST_RESPONSES_MILLIS);
        }
    }

    private boolean isIdle() {
        return exchange == null || (!exchange.isBodyRead() && !exchange.isBodyPaused() && !exchange.hasBegun());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (exchange != null && !exchange.isResponseEnded() && ctx.channel().isWritable()) {
            exchange.listener().onWritable();
        }
        if (exchange == null) {
            advance(ctx);
        }
    }

    /** Called when the listener stops: the current response is completed first. */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        closing = true;
        if (exchange == null) {
            detach(ctx.close(promise));
        } else {
            exchange.disableKeepAlive();
            ctx.channel().closeFuture().addListener(closed -> promise.trySuccess());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        lingering = true;
        if (exchange != null) {
            abandon(ctx, exchange);
            exchange = null;
        }
        ctx.fireChannelInactive();
    }

    /**
     * A handler that waits for a quorum or a password check keeps the request, and with it the connection. Both stay
     * charged until it responds. A handler may also drop the request silently, so the charge has a time limit.
     */
    private void abandon(ChannelHandlerContext ctx, HttpServerExchange abandoned) {
        abandoned.reportDisconnect();
        if (!abandoned.hasBegun() && !abandoned.isResponseEnded() && !handler.isLeaseRenewal(abandoned.head())) {
            Account memory = budget.openAbandoned(abandoned.remoteAddress());
            memory.charge(CONNECTION_BYTES + abandoned.headBytes());
            ScheduledFuture<?> expiry = ctx.executor().schedule(memory::close, ABANDONED_SECONDS, TimeUnit.SECONDS);
            abandoned.beforeResponse(() -> {
                expiry.cancel(false);
                memory.close();
            });
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        cancelHeadDeadline();
        if (account != null) {
            account.setHeldBytes(0);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.log(System.Logger.Level.DEBUG, "an HTTP connection failed", cause);
        detach(ctx.close());
    }

    /** The operations that the current exchange may call. */
    private final class ExchangeConnection implements HttpServerExchange.Connection {
        private final ChannelHandlerContext ctx;

        ExchangeConnection(ChannelHandlerContext ctx) {
            this.ctx = ctx;
        }

        @Override
        public void onResponseEnded() {
            advance(ctx);
        }

        @Override
        public void onReadingChanged() {
            regulateReading(ctx);
        }

        @Override
        public void switchProtocol(ProtocolUpgrade upgrade, HttpRequest head) {
            exchange = null;
            lingering = true;
            upgrade.takeOver(
                    ctx,
                    new DefaultFullHttpRequest(
                            head.protocolVersion(),
                            head.method(),
                            head.uri(),
                            Unpooled.EMPTY_BUFFER,
                            head.headers(),
                            new DefaultHttpHeaders()),
                    budget);
            ctx.channel().config().setAutoRead(true);
            ctx.pipeline().remove(HttpConnection.this);
        }
    }

    /** A response encoder that passes plain buffers on, because complete responses are encoded already. */
    private static final class BypassableResponseEncoder extends HttpResponseEncoder {

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
            if (message instanceof ByteBuf) {
                ChannelFuture unused = ctx.write(message, promise);
            } else {
                super.write(ctx, message, promise);
            }
        }
    }
}
