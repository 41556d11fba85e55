package dev.pharos.server.cluster.peer.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.util.function.Consumer;

/** Sends one request with a short response, on a connection of its own. */
// A failed write closes the channel, which the reader reports.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerHttpRequest {
    private static final String MESSAGE_PATH = "/raft";
    static final String PROBING_PATH = "/raft/probing";

    private final PeerConnectionContext context;
    private final EventLoop loop;

    PeerHttpRequest(PeerConnectionContext context, EventLoop loop) {
        this.context = context;
        this.loop = loop;
    }

    /** Checks whether the member responds. */
    void probe(PeerUrl url, Consumer<PeerResponse> callback) {
        send(url, request(url, HttpMethod.GET, PROBING_PATH, Unpooled.EMPTY_BUFFER), callback);
    }

    /** Sends a Raft message and releases its buffer. */
    void post(PeerUrl url, ByteBuf message, Consumer<PeerResponse> callback) {
        FullHttpRequest request = request(url, HttpMethod.POST, MESSAGE_PATH, message);
        request.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "application/protobuf")
                .set(HttpHeaderNames.CONTENT_LENGTH, message.readableBytes());
        send(url, request, callback);
    }

    private FullHttpRequest request(PeerUrl url, HttpMethod method, String path, ByteBuf body) {
        FullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, path, body);
        request.headers().set(HttpHeaderNames.HOST, url.authority()).set(HttpHeaderNames.CONNECTION, "close");
        context.self().addHeaders(request.headers());
        return request;
    }

    private void send(PeerUrl url, FullHttpRequest request, Consumer<PeerResponse> callback) {
        PeerResponseReader reader = new PeerResponseReader(callback) {
            @Override
            void connected(ChannelHandlerContext ctx) {
                ctx.writeAndFlush(request);
            }
        };
        context.dialer()
                .connect(url, loop, context.options().readTimeout(), reader)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        request.release();
                        callback.accept(PeerResponse.failed(PeerResponse.reasonOf(connected.cause())));
                    }
                });
    }
}
