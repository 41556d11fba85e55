package dev.pharos.runtime.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The HTTP/1.1 server of the Pharos tools. It rejects requests from web pages. */
public final class HttpService implements AutoCloseable {
    /**
     * The resource limits for clients. If there are too many connections, or they hold too much memory, the server
     * closes a connection of the address that uses the most, so that one client cannot lock out the others.
     *
     * @param connectionBytes the memory charged for an idle connection
     * @param timeout for sending a request, and for reading a response
     * @param isPersistent whether a connection takes further requests. If not, the timeout includes the handler's time
     */
    public record Limits(
            int maxConnections, int maxBodyBytes, int connectionBytes, Duration timeout, boolean isPersistent) {
        /** For a few pages, such as metrics. */
        static final Limits PAGES = new Limits(256, 0, 0, Duration.ofSeconds(30), false);
    }

    /**
     * A request.
     *
     * @param path decoded, and without the query
     * @param abandoned completes on the event loop if the connection closes before the response
     */
    public record Request(
            String method,
            String path,
            Map<String, List<String>> query,
            HttpHeaders headers,
            Bytes body,
            Tenant client,
            String connection,
            CompletableFuture<Void> abandoned) {
        /** Returns the first value of a parameter, which is empty if the query has only its name. */
        public Optional<String> parameter(String name) {
            return parameters(name).stream().findFirst();
        }

        public List<String> parameters(String name) {
            return query.getOrDefault(name, List.of());
        }

        /** Returns the value of a header; empty if there is none. */
        public String header(String name) {
            return headers.get(name, "");
        }
    }

    /** A reply. Many connections may share it, so its body and the position in it must not be modified. */
    public record Reply(int status, Map<String, String> headers, ByteBuffer body) {
        public static Reply empty(int status) {
            return new Reply(status, Map.of(), ByteBuffer.allocate(0));
        }

        public static Reply of(int status, String contentType, byte[] body) {
            return new Reply(status, Map.of("Content-Type", contentType), ByteBuffer.wrap(body));
        }

        public static Reply text(int status, String text) {
            return lines(status, "text/plain; charset=utf-8", text);
        }

        public static Reply json(int status, String json) {
            return lines(status, "application/json", json);
        }

        public static Reply metrics(String text) {
            return lines(200, "text/plain; version=0.0.4; charset=utf-8", text);
        }

        private static Reply lines(int status, String contentType, String text) {
            return of(status, contentType, (text.endsWith("\n") ? text : text + "\n").getBytes(UTF_8));
        }

        /** Adds or replaces headers. */
        public Reply with(Map<String, String> more) {
            Map<String, String> all = new HashMap<>(headers);
            all.putAll(more);
            return new Reply(status, all, body);
        }
    }

    /** Is called on an event loop, so it must not block. */
    @FunctionalInterface
    public interface Handler {
        CompletableFuture<Reply> handle(Request request);
    }

    private final EventLoopGroup loop;
    private final Channel listener;

    /**
     * Serves a few pages.
     *
     * @param setUp gets each new connection first, to add TLS
     */
    public HttpService(InetSocketAddress address, Consumer<Channel> setUp, Handler handler) throws IOException {
        this(address, newEventLoop(), HttpConnections.forPages(), setUp, handler);
    }

    /**
     * Serves requests on a given event loop.
     *
     * @param loop from {@link #newEventLoop}; it is shut down with this service
     */
    public HttpService(
            InetSocketAddress address,
            EventLoopGroup loop,
            HttpConnections connections,
            Consumer<Channel> setUp,
            Handler handler)
            throws IOException {
        this.loop = loop;

        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        setUp.accept(connection);
                        HttpExchange.install(
                                connection.pipeline(), connections.limits(), connections.admit(connection), handler);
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

    /** Returns the single thread of a service, for a handler that keeps its state there. */
    // The replacement doesn't exist in Netty 4.1, which many applications use.
    @SuppressWarnings("deprecation")
    public static EventLoopGroup newEventLoop() {
        return new NioEventLoopGroup(1, new DefaultThreadFactory("http", true));
    }

    /** Serves a connection of another listener. Call it on the event loop that owns the connections. */
    public static void serve(ChannelPipeline pipeline, HttpConnections connections, Handler handler) {
        HttpExchange.install(pipeline, connections.limits(), connections.admit(pipeline.channel()), handler);
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        EventLoopShutdown.complete(loop);
    }
}
