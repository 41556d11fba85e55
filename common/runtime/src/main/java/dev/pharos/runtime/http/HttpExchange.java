package dev.pharos.runtime.http;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.wire.value.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests of one connection, one at a time. If a request arrives before the previous response is sent, the
 * connection is closed after that response. Netty's aggregator is unsuitable: it sends its own rejections without
 * limit, even if the client does not read them.
 */
final class HttpExchange extends SimpleChannelInboundHandler<HttpObject> {
    /** Names that no web site can have; they protect a loopback listener against DNS rebinding. */
    private static final Pattern LOCAL_HOST = Pattern.compile("(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");

    private static final int MAX_PARAMETERS = 100;

    /** Estimates of the memory that a request takes in objects, for each received byte and each header. */
    private static final int COPIES = 3;

    private static final int HEADER_BYTES = 200;

    /** A body is read up to this multiple of the limit, so that its sender can still receive the rejection. */
    private static final int MAX_EXCESS = 8;

    /** How long a client that has half-closed the connection may wait. Such a client is usually gone. */
    private static final Duration HALF_CLOSED_TIMEOUT = Duration.ofSeconds(2);

    private final HttpService.Limits limits;
    private final HttpConnections.Connection connection;
    private final HttpService.Handler handler;
    private final CountingDecoder decoder;
    private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    private long bodyBytes;
    private @Nullable HttpRequest head;
    private @Nullable Future<?> timeout;
    private CompletableFuture<Void> abandoned = new CompletableFuture<>();
    private boolean isResponding;
    private boolean isLast;

    private HttpExchange(
            HttpService.Limits limits, HttpConnections.Connection connection, HttpService.Handler handler) {
        this.limits = limits;
        this.connection = connection;
        this.handler = handler;
        DefaultHttpHeadersFactory plain = DefaultHttpHeadersFactory.headersFactory();
        DefaultHttpHeadersFactory counted = plain.withNameValidator(name -> {
            plain.getNameValidator().validateName(name);
            connection.hold(HEADER_BYTES);
        });
        this.decoder = new CountingDecoder(
                new HttpDecoderConfig().setHeadersFactory(counted).setTrailersFactory(counted));
    }

    static void install(
            ChannelPipeline pipeline,
            HttpService.Limits limits,
            HttpConnections.Connection connection,
            HttpService.Handler handler) {
        HttpExchange exchange = new HttpExchange(limits, connection, handler);
        pipeline.addLast(exchange.decoder, new HttpResponseEncoder(), exchange);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        // Tools such as nc half-close the connection after the request, and still expect the response.
        ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        closeAfter(ctx, limits.timeout());
        ctx.channel().closeFuture().addListener(closed -> {
            cancelTimeout();
            abandoned.complete(null);
        });
    }

    private void closeAfter(ChannelHandlerContext ctx, Duration time) {
        cancelTimeout();
        if (ctx.channel().isOpen()) {
            timeout = ctx.executor().schedule(() -> detach(ctx.close()), time.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            isLast = true;
            if (!isResponding) {
                detach(ctx.close());
            } else if (limits.isPersistent() && connection.isWaiting) {
                closeAfter(ctx, HALF_CLOSED_TIMEOUT);
            }
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
        if (isResponding || !ctx.channel().isOpen()) {
            isLast = true;
            ctx.channel().config().setAutoRead(false);
        } else if (part.decoderResult().isFailure()) {
            reject(ctx, 400, "the request is not valid HTTP/1.1, or its path or headers are too long");
        } else if (part instanceof HttpRequest request) {
            head = request;
            if (isFromWebPage(ctx, request.headers())) {
                reject(
                        ctx,
                        403,
                        "this port rejects requests from web pages; omit the Origin header, and on a"
                                + " loopback address use localhost as the host name");
            } else if (HttpUtil.is100ContinueExpected(request)) {
                detach(ctx.writeAndFlush(
                        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE)));
            }
        } else if (part instanceof HttpContent content) {
            onContent(ctx, content);
        }
    }

    private void onContent(ChannelHandlerContext ctx, HttpContent content) {
        bodyBytes += content.content().readableBytes();
        if (bodyBytes <= limits.maxBodyBytes()) {
            body.writeBytes(ByteBufUtil.getBytes(content.content()));
            if (content instanceof LastHttpContent) {
                handle(ctx, Objects.requireNonNull(head));
            }
        } else if (content instanceof LastHttpContent || bodyBytes > (long) MAX_EXCESS * limits.maxBodyBytes()) {
            reject(ctx, 413, "the request body exceeds the limit of " + limits.maxBodyBytes() + " bytes");
        }
    }

    private void handle(ChannelHandlerContext ctx, HttpRequest head) {
        Request request;
        try {
            request = parse(head, ctx.channel().id().asLongText());
        } catch (IllegalArgumentException malformed) {
            reject(ctx, 400, "the path is malformed: " + malformed.getMessage());
            return;
        }
        isLast |= !limits.isPersistent()
                || !HttpUtil.isKeepAlive(head)
                || !head.protocolVersion().isKeepAliveDefault();
        try {
            respond(ctx, handler.handle(request));
        } catch (RejectedExecutionException busy) {
            reject(ctx, 503, "too many requests are queued; retry later");
        } catch (RuntimeException failure) {
            respond(ctx, CompletableFuture.failedFuture(failure));
        }
    }

    private Request parse(HttpRequest head, String connectionId) {
        String target = head.uri().startsWith("/") ? head.uri() : head.uri().replaceFirst("^https?://[^/]*", "");
        QueryStringDecoder uri = new QueryStringDecoder(target, StandardCharsets.UTF_8, true, MAX_PARAMETERS + 1, true);
        if (uri.parameters().values().stream().mapToInt(values -> values.size()).sum() > MAX_PARAMETERS) {
            throw new IllegalArgumentException("the query has more than " + MAX_PARAMETERS + " parameters");
        }
        connection.hold((long) HEADER_BYTES * uri.parameters().size());
        Bytes content = Bytes.wrapUnsafe(body.toByteArray());
        body = new ByteArrayOutputStream(0);
        bodyBytes = 0;
        return new Request(
                head.method().name(),
                uri.path(),
                uri.parameters(),
                head.headers(),
                content,
                connection.client,
                connectionId,
                abandoned);
    }

    private void reject(ChannelHandlerContext ctx, int status, String reason) {
        isLast = true;
        respond(ctx, CompletableFuture.completedFuture(Reply.text(status, reason)));
    }

    private void respond(ChannelHandlerContext ctx, CompletableFuture<Reply> reply) {
        isResponding = true;
        connection.isWaiting = true;
        if (limits.isPersistent()) {
            cancelTimeout();
        }
        detach(reply.exceptionally(failure -> {
                    System.getLogger(HttpService.class.getName())
                            .log(System.Logger.Level.WARNING, "an HTTP request failed: " + failure);
                    return Reply.text(500, "the request failed; see the log of this process for the cause");
                })
                .thenAccept(done -> {
                    if (ctx.executor().inEventLoop()) {
                        send(ctx, done);
                    } else {
                        ctx.executor().execute(() -> send(ctx, done));
                    }
                }));
    }

    private void send(ChannelHandlerContext ctx, Reply reply) {
        connection.isWaiting = false;
        closeAfter(ctx, limits.timeout());
        ChannelFuture sent = ctx.writeAndFlush(encode(reply));
        head = null;
        if (!sent.isDone()) {
            connection.hold(2L * reply.body().remaining());
        }
        sent.addListener(done -> {
            connection.release();
            if (isLast || !done.isSuccess()) {
                detach(ctx.close());
            } else {
                isResponding = false;
                abandoned = new CompletableFuture<>();
                decoder.chargeNextRequest();
            }
        });
    }

    private static boolean isFromWebPage(ChannelHandlerContext ctx, HttpHeaders headers) {
        InetSocketAddress listener = (InetSocketAddress) ctx.channel().parent().localAddress();
        return headers.contains(HttpHeaderNames.ORIGIN)
                || (listener.getAddress().isLoopbackAddress()
                        && ctx.pipeline().get(SslHandler.class) == null
                        && !LOCAL_HOST
                                .matcher(headers.get(HttpHeaderNames.HOST, "localhost"))
                                .matches());
    }

    private FullHttpResponse encode(Reply reply) {
        boolean hasBody = head == null || !head.method().equals(HttpMethod.HEAD);
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(reply.status()),
                hasBody ? Unpooled.wrappedBuffer(reply.body()) : Unpooled.EMPTY_BUFFER);
        reply.headers().forEach(response.headers()::add);
        response.headers().setInt("Content-Length", reply.body().remaining());
        if (isLast) {
            response.headers().set("Connection", HttpHeaderValues.CLOSE);
        }
        return response;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        detach(ctx.close());
    }

    /** Charges the connection for the bytes that it receives. The end of a response releases all charges. */
    private final class CountingDecoder extends HttpRequestDecoder {
        CountingDecoder(HttpDecoderConfig config) {
            super(config);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object received) throws Exception {
            connection.hold((long) COPIES * ((ByteBuf) received).readableBytes());
            super.channelRead(ctx, received);
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf received, List<Object> out) throws Exception {
            // Even the beginning of another request must not outlast its charge.
            isLast |= isResponding;
            super.decode(ctx, received, out);
        }

        /** Charges again for the bytes that arrived together with a request that was answered immediately. */
        void chargeNextRequest() {
            if (actualReadableBytes() > 0) {
                connection.hold((long) COPIES * actualReadableBytes());
            }
        }
    }
}
