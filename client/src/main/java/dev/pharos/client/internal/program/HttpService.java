package dev.pharos.client.internal.program;

import dev.pharos.wire.internal.CompletionCause;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The HTTP/1.1 server of the programs. It answers one request on each connection, and refuses those of web pages.
 *
 * <p><b>Limits.</b> A connection lives for {@value #CONNECTION_SECONDS} seconds, and a body has at most {@value
 * #MAX_BODY_BYTES} bytes. Beyond {@value #MAX_CONNECTIONS} connections the oldest is closed, so idle ones lock nobody out.
 */
// The pipeline shows that a channel is closed, and the other ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HttpService implements AutoCloseable {
    private static final int CONNECTION_SECONDS = 30;
    private static final int MAX_BODY_BYTES = 64 * 1024;
    private static final int MAX_CONNECTIONS = 256;
    /** Names that no web site can have; they protect a loopback listener against DNS rebinding. */
    private static final Pattern LOCAL_HOST = Pattern.compile("(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");

    /** @param path decoded, and without the query */
    public record Request(String method, String path, String body) {}

    /** @param body gets a line break at its end, if it has none */
    public record Reply(int status, String contentType, String body) {
        public static Reply text(int status, String text) {
            return new Reply(status, "text/plain; charset=utf-8", text);
        }

        public static Reply json(int status, String json) {
            return new Reply(status, "application/json", json);
        }

        public static Reply metrics(String text) {
            return new Reply(200, "text/plain; version=0.0.4; charset=utf-8", text);
        }
    }

    /** Is called on an event loop, so it must not block. */
    @FunctionalInterface
    public interface Handler {
        CompletableFuture<Reply> handle(Request request);
    }

    private final EventLoopGroup loop = newEventLoop();
    /** The oldest comes first. Belongs to the event loop. */
    private final Set<Channel> connections = new LinkedHashSet<>();

    private final Channel listener;

    /** @param setUp gets each new connection first, to add TLS */
    public HttpService(InetSocketAddress address, Consumer<Channel> setUp, Handler handler) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        admit(connection);
                        setUp.accept(connection);
                        connection
                                .pipeline()
                                .addLast(
                                        new HttpServerCodec(),
                                        new HttpObjectAggregator(MAX_BODY_BYTES),
                                        new Exchange(handler));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        this.listener = bound.channel();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
    }

    // The replacement doesn't exist in Netty 4.1, which many applications use.
    @SuppressWarnings("deprecation")
    private static EventLoopGroup newEventLoop() {
        return new NioEventLoopGroup(1, new DefaultThreadFactory("http", true));
    }

    private void admit(Channel connection) {
        if (connections.size() >= MAX_CONNECTIONS) {
            Channel oldest = connections.iterator().next();
            connections.remove(oldest);
            oldest.close();
        }
        connections.add(connection);
        connection.closeFuture().addListener(closed -> connections.remove(connection));
    }

    /** Serves a request without a body on a connection of another listener, which must limit their number. */
    public static void serve(ChannelPipeline pipeline, Handler handler) {
        pipeline.addLast(new HttpServerCodec(), new HttpObjectAggregator(0), new Exchange(handler));
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private static final class Exchange extends SimpleChannelInboundHandler<FullHttpRequest> {
        private final Handler handler;
        private boolean hasRequest;

        Exchange(Handler handler) {
            this.handler = handler;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            Future<?> timeout = ctx.executor().schedule((Runnable) ctx::close, CONNECTION_SECONDS, TimeUnit.SECONDS);
            ctx.channel().closeFuture().addListener(closed -> timeout.cancel(false));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
            if (hasRequest) {
                ctx.channel().config().setAutoRead(false);
                return;
            }
            hasRequest = true;
            reply(ctx, request)
                    .exceptionally(failure -> Reply.text(503, "the request has failed: " + CompletionCause.of(failure)))
                    .thenAccept(reply -> ctx.writeAndFlush(encode(reply)).addListener(ChannelFutureListener.CLOSE));
        }

        private CompletableFuture<Reply> reply(ChannelHandlerContext ctx, FullHttpRequest request) {
            if (isFromWebPage(ctx, request.headers())) {
                return CompletableFuture.completedFuture(
                        Reply.text(403, "this port is for programs; call it as localhost, and not from a web page"));
            }
            if (request.decoderResult().isFailure()) {
                return CompletableFuture.completedFuture(Reply.text(400, "this is not a request in HTTP/1.1"));
            }
            try {
                String path = new QueryStringDecoder(request.uri()).path();
                return handler.handle(new Request(
                        request.method().name(), path, request.content().toString(StandardCharsets.UTF_8)));
            } catch (RuntimeException failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        private static boolean isFromWebPage(ChannelHandlerContext ctx, HttpHeaders headers) {
            InetSocketAddress listener =
                    (InetSocketAddress) ctx.channel().parent().localAddress();
            return headers.contains(HttpHeaderNames.ORIGIN)
                    || (listener.getAddress().isLoopbackAddress()
                            && ctx.pipeline().get(SslHandler.class) == null
                            && !LOCAL_HOST
                                    .matcher(headers.get(HttpHeaderNames.HOST, "localhost"))
                                    .matches());
        }

        private static FullHttpResponse encode(Reply reply) {
            String body = reply.body().endsWith("\n") ? reply.body() : reply.body() + "\n";
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.valueOf(reply.status()),
                    Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, reply.contentType())
                    .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            return response;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}
