package dev.pharos.agent.listen;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import dev.pharos.wire.dns.HostHeader;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Answers one HTTP/1.1 request for {@code /health} or {@code /metrics}, and closes the connection. */
// The pipeline shows that a channel is closed, and the other ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
public final class MonitoringPages extends SimpleChannelInboundHandler<HttpObject> {
    /** The refusal of a request that may come from a web page. */
    public static final String FOR_PROGRAMS =
            "this port is for programs; call it as localhost, and not from a web page";

    private static final int CONNECTION_SECONDS = 30;

    /** What the pages show. */
    public interface Source {
        /** Returns why clients can't be served; empty if they can. */
        CompletableFuture<Optional<String>> findProblem();

        /** Returns lines in the format of Prometheus. */
        CompletableFuture<List<String>> metrics();
    }

    private final Source source;
    private boolean hasRequest;

    private MonitoringPages(Source source) {
        this.source = source;
    }

    /** Serves the pages at an address of their own, until the result is closed. */
    public static AutoCloseable listen(InetSocketAddress address, Optional<ProxyTls> tls, EventLoop loop, Source source)
            throws IOException {
        Channel listener = bind(
                new ServerBootstrap().group(loop).childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        tls.ifPresent(secure -> secure.install(connection));
                        install(connection.pipeline(), source);
                    }
                }),
                address);
        return () -> listener.close().awaitUninterruptibly();
    }

    static Channel bind(ServerBootstrap server, InetSocketAddress address) throws IOException {
        ChannelFuture bound =
                server.channel(NioServerSocketChannel.class).bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        return bound.channel();
    }

    static void install(ChannelPipeline pipeline, Source source) {
        Channel connection = pipeline.channel();
        Future<?> timeout =
                connection.eventLoop().schedule((Runnable) connection::close, CONNECTION_SECONDS, TimeUnit.SECONDS);
        connection.closeFuture().addListener(closed -> timeout.cancel(false));
        pipeline.addLast(new HttpServerCodec(), new MonitoringPages(source));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
        if (message instanceof HttpRequest request && !hasRequest) {
            hasRequest = true;
            boolean isOnLoopback = ((InetSocketAddress) ctx.channel().parent().localAddress())
                    .getAddress()
                    .isLoopbackAddress();
            boolean isFromWebPage = request.headers().contains(HttpHeaderNames.ORIGIN)
                    || (isOnLoopback
                            && ctx.pipeline().get(SslHandler.class) == null
                            && !HostHeader.isLocal(request.headers().get(HttpHeaderNames.HOST)));
            (isFromWebPage
                            ? CompletableFuture.completedFuture(
                                    page(HttpResponseStatus.FORBIDDEN, "text/plain", FOR_PROGRAMS))
                            : respond(request.uri().replaceFirst("\\?.*", "")))
                    .thenAccept(response -> ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE));
        }
    }

    private CompletableFuture<FullHttpResponse> respond(String path) {
        return switch (path) {
            case "/health", "/proxy/health" -> source.findProblem().thenApply(MonitoringPages::health);
            case "/metrics", "/proxy/metrics" ->
                source.metrics()
                        .thenApply(lines -> page(HttpResponseStatus.OK, "text/plain", String.join("\n", lines)));
            default ->
                CompletableFuture.completedFuture(page(
                        HttpResponseStatus.NOT_FOUND,
                        "text/plain",
                        "the agent serves gRPC, /health and /metrics here; ask a member for /v2, /v3 and other pages"));
        };
    }

    private static FullHttpResponse health(Optional<String> problem) {
        JsonObject json = new JsonObject();
        json.addProperty("health", Boolean.toString(problem.isEmpty()));
        json.addProperty("reason", problem.orElse(""));
        return page(
                problem.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                "application/json",
                json.toString());
    }

    private static FullHttpResponse page(HttpResponseStatus status, String contentType, String text) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(text + "\n", UTF_8));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, contentType + "; charset=utf-8")
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
