package dev.pharos.client.internal.program;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/1.1 server of the programs. It answers one request on each connection, and refuses those of web pages.
 *
 * <p><b>Limits.</b> A connection lives for {@value #CONNECTION_SECONDS} seconds, and a body has at most {@value
 * #MAX_BODY_BYTES} bytes. Beyond {@value #MAX_CONNECTIONS} connections the oldest is closed, so idle ones lock nobody
 * out.
 */
// The pipeline shows that a channel is closed, and the other ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HttpService implements AutoCloseable {
    private static final int CONNECTION_SECONDS = 30;
    private static final int MAX_BODY_BYTES = 64 * 1024;
    private static final int MAX_CONNECTIONS = 256;
    /** Names that no web site can have; they protect a loopback listener against DNS rebinding. */
    private static final Pattern LOCAL_HOST = Pattern.compile("(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");

    /** A request. Its path is decoded, and has no query. */
    public record Request(String method, String path, String body) {}

    /** A reply. Its body gets a line break at the end, if it has none. */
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
                                        new HttpRequestDecoder(),
                                        new HttpResponseEncoder(),
                                        new Exchange(handler, MAX_BODY_BYTES));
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
        pipeline.addLast(new HttpRequestDecoder(), new HttpResponseEncoder(), new Exchange(handler, 0));
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** Netty's aggregator is of no use here: it refuses requests by itself, without end, even if nobody reads. */
    private static final class Exchange extends SimpleChannelInboundHandler<HttpObject> {
        private final Handler handler;
        private final int maxBodyBytes;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private @Nullable HttpRequest head;
        private boolean isAnswered;

        Exchange(Handler handler, int maxBodyBytes) {
            this.handler = handler;
            this.maxBodyBytes = maxBodyBytes;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            // Tools such as nc end their side after the request, and still want the answer.
            ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            Future<?> timeout = ctx.executor().schedule((Runnable) ctx::close, CONNECTION_SECONDS, TimeUnit.SECONDS);
            ctx.channel().closeFuture().addListener(closed -> timeout.cancel(false));
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ChannelInputShutdownEvent && !isAnswered) {
                ctx.close();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
            if (isAnswered) {
                ctx.channel().config().setAutoRead(false);
            } else if (part.decoderResult().isFailure()) {
                refuse(ctx, 400, "this is not a request in HTTP/1.1");
            } else if (part instanceof HttpRequest request) {
                head = request;
                if (isFromWebPage(ctx, request.headers())) {
                    refuse(ctx, 403, "this port is for programs; call it as localhost, and not from a web page");
                } else if (HttpUtil.is100ContinueExpected(request)) {
                    ctx.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
                }
            } else if (part instanceof HttpContent content) {
                body.writeBytes(ByteBufUtil.getBytes(content.content()));
                if (body.size() > maxBodyBytes) {
                    refuse(ctx, 413, "a body may have " + maxBodyBytes + " bytes here");
                } else if (content instanceof LastHttpContent) {
                    handle(ctx, Objects.requireNonNull(head));
                }
            }
        }

        private void handle(ChannelHandlerContext ctx, HttpRequest request) {
            try {
                String path = Objects.requireNonNullElse(new URI(request.uri()).getPath(), "");
                answer(
                        ctx,
                        handler.handle(
                                new Request(request.method().name(), path, body.toString(StandardCharsets.UTF_8))));
            } catch (URISyntaxException malformed) {
                refuse(ctx, 400, "the path is malformed: " + malformed.getReason());
            } catch (RejectedExecutionException busy) {
                refuse(ctx, 503, "too many requests are waiting; try again");
            } catch (RuntimeException failure) {
                answer(ctx, CompletableFuture.failedFuture(failure));
            }
        }

        private void refuse(ChannelHandlerContext ctx, int status, String reason) {
            answer(ctx, CompletableFuture.completedFuture(Reply.text(status, reason)));
        }

        private void answer(ChannelHandlerContext ctx, CompletableFuture<Reply> reply) {
            isAnswered = true;
            reply.exceptionally(failure -> {
                        System.getLogger(HttpService.class.getName())
                                .log(System.Logger.Level.WARNING, "an HTTP request has failed: " + failure);
                        return Reply.text(500, "the request has failed; the program's log has the reason");
                    })
                    .thenAccept(done -> ctx.writeAndFlush(encode(done)).addListener(ChannelFutureListener.CLOSE));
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
