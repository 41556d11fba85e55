package dev.pharos.server.cluster.peer.connection;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.pharos.raft.codec.MessageCodec;
import dev.pharos.raft.codec.ProtoWriter;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.server.cluster.peer.connection.PeerStreamWriter.CloseMode;
import dev.pharos.server.cluster.peer.connection.PeerStreamWriter.OfferResult;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All connections to one other member. In etcd's protocol, the receiver opens the streams: it sends a GET request, and
 * reads messages from the endless response. Log entries and forwarded proposals have a stream of their own, so that
 * they don't delay heartbeats and their responses. etcd sends proposals on the other stream, but accepts them on both.
 *
 * <pre>
 *   messages in   PeerStreamReader, one for each stream type  ---> DeferredInbox
 *   messages out  PeerStreamWriter, one for each stream type, while the other member keeps the stream open
 *                 RaftMessagePoster: one request for each message, while there is no stream
 *   snapshots     SnapshotUploadStream, a connection for each snapshot
 *   health        Prober; all parts call markActive and markFailed
 * </pre>
 *
 * <p>Each part belongs to one event loop, except the upload of a snapshot, which needs a thread that may block. This
 * class is thread-safe; nothing blocks.
 */
public final class PeerConnections {
    private final PeerConnectionContext context;
    private final long member;
    private final PeerAddressRotation rotation = new PeerAddressRotation();
    private final RaftMessagePoster poster;
    private final Prober prober;
    private final List<PeerStreamReader> streamReaders;
    private final Map<StreamType, AtomicReference<@Nullable PeerStreamWriter>> streamWriters =
            new EnumMap<>(StreamType.class);
    private volatile boolean closed;
    private volatile boolean lacksV2;
    private volatile boolean isHandshakeRejected;

    @GuardedBy("this")
    private OptionalLong activeSince = OptionalLong.empty();

    private PeerConnections(PeerConnectionContext context, long member) {
        this.context = context;
        this.member = member;
        this.poster = new RaftMessagePoster();
        this.prober = new Prober();
        this.streamReaders = List.of(
                new PeerStreamReader(context, this, StreamType.APPEND),
                new PeerStreamReader(context, this, StreamType.MESSAGE));
        for (StreamType type : StreamType.values()) {
            streamWriters.put(type, new AtomicReference<>());
        }
    }

    /** Opens streams from a member, and accepts the streams that it opens. */
    public static PeerConnections open(PeerConnectionContext context, long member, List<PeerUrl> urls) {
        PeerConnections connections = withoutStreams(context, member, urls);
        connections.streamReaders.forEach(PeerStreamReader::start);
        connections.prober.start();
        return connections;
    }

    /** Only sends messages in POST requests, without streams: for a sender that isn't known as a member yet. */
    public static PeerConnections withoutStreams(PeerConnectionContext context, long member, List<PeerUrl> urls) {
        PeerConnections connections = new PeerConnections(context, member);
        connections.rotation.replace(urls);
        return connections;
    }

    public long member() {
        return member;
    }

    /** Changes the peer URLs for the next connection attempts; open connections stay open. */
    public void updateUrls(List<PeerUrl> urls) {
        rotation.replace(urls);
    }

    /** The peer URL to try next. */
    public Optional<PeerUrl> currentUrl() {
        return rotation.current();
    }

    public void markUrlFailed(PeerUrl url) {
        rotation.markFailed(url);
    }

    /** Since when the connections have been working, by {@code System.nanoTime}; empty if they aren't. */
    public synchronized OptionalLong activeSince() {
        return activeSince;
    }

    /** Whether the member couldn't apply the writes of the v2 API when it last connected. */
    public boolean lacksV2() {
        return lacksV2;
    }

    public void setLacksV2(boolean isLacking) {
        lacksV2 = isLacking;
    }

    /** While handshakes are rejected, no message opens a connection of its own. */
    void setHandshakeRejected(boolean isRejected) {
        isHandshakeRejected = isRejected;
    }

    public synchronized void markActive() {
        if (activeSince.isEmpty()) {
            activeSince = OptionalLong.of(System.nanoTime());
            context.listener().becameActive(member);
        }
    }

    /** Notifies the Raft node, so that it needn't wait for a timeout to notice that a leader has died. */
    public synchronized void markFailed(String reason) {
        if (activeSince.isPresent()) {
            activeSince = OptionalLong.empty();
            context.listener().becameInactive(member, reason);
            context.inbox().unreachable(member);
        }
    }

    /** Sends a message at most once; reports it to the Raft node if it is dropped. */
    public void send(RaftMessage message) {
        PeerStreamWriter stream = writerFor(message);
        OfferResult result = stream == null ? OfferResult.CLOSED : stream.offer(message);
        if (stream == null ? !poster.post(message) : result != OfferResult.ACCEPTED) {
            reportDropped(result == OfferResult.FULL ? "the send queue is full" : "no stream is open");
        }
    }

    private @Nullable PeerStreamWriter writerFor(RaftMessage message) {
        boolean hasEntries = message instanceof Append || message instanceof Forward;
        PeerStreamWriter appends = hasEntries ? writer(StreamType.APPEND) : null;
        return appends != null ? appends : writer(StreamType.MESSAGE);
    }

    private @Nullable PeerStreamWriter writer(StreamType type) {
        return writerReference(type).get();
    }

    private AtomicReference<@Nullable PeerStreamWriter> writerReference(StreamType type) {
        return requireNonNull(streamWriters.get(type));
    }

    /**
     * Accepts a stream that the member has requested; an existing one of the same type is closed. Called on the event
     * loop of the exchange. The response must begin before anything else runs there.
     */
    public ExchangeListener accept(StreamType type, HttpServerExchange exchange) {
        PeerStreamWriter stream = new PeerStreamWriter(this, type, exchange);
        PeerStreamWriter previous = writerReference(type).getAndSet(stream);
        if (previous != null) {
            previous.close(CloseMode.GRACEFUL);
        }
        if (closed) {
            stream.close(CloseMode.ABORT);
        } else {
            markActive();
        }
        return stream;
    }

    /** Sends keep-alive frames on all streams. */
    public void heartbeat() {
        for (StreamType type : StreamType.values()) {
            PeerStreamWriter stream = writer(type);
            if (stream != null) {
                stream.heartbeat();
            }
        }
    }

    /** Closes the connections to a removed member. Its streams end properly, so that it notices. */
    public void close() {
        close(CloseMode.GRACEFUL);
    }

    /** Closes the connections because the network closes. */
    public void abort() {
        close(CloseMode.ABORT);
    }

    private void close(CloseMode mode) {
        closed = true;
        streamReaders.forEach(PeerStreamReader::close);
        prober.close();
        poster.close();
        for (StreamType type : StreamType.values()) {
            PeerStreamWriter stream = writer(type);
            if (stream != null) {
                stream.close(mode);
            }
        }
        markFailed("the connections are closed");
    }

    Duration writeTimeout() {
        return context.options().writeTimeout();
    }

    void reportSent(long bytes) {
        context.listener().sent(member, bytes);
    }

    void writerClosed(StreamType type, PeerStreamWriter stream, String error) {
        writerReference(type).compareAndSet(stream, null);
        if (!error.isEmpty()) {
            markFailed(error);
        }
    }

    /** Reports that messages were dropped. */
    void reportDropped(String reason) {
        context.listener().sendFailed(member, reason);
        context.inbox().unreachable(member);
    }

    private FullHttpRequest newRequest(PeerUrl url, HttpMethod method, String path, ByteBuf body) {
        FullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, path, body);
        request.headers().set(HttpHeaderNames.HOST, url.authority()).set(HttpHeaderNames.CONNECTION, "close");
        context.self().addHeaders(request.headers());
        return request;
    }

    /** Sends and releases a request that has a short response, on a connection of its own. */
    private void sendRequest(PeerUrl url, EventLoop loop, FullHttpRequest request, Consumer<PeerResponse> callback) {
        PeerResponseReader reader = new PeerResponseReader(callback) {
            @Override
            void connected(ChannelHandlerContext ctx) {
                detach(ctx.writeAndFlush(request));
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

    /**
     * Sends Raft messages in POST requests, each message at most once. Owned by an event loop; {@link #post} and
     * {@link #close} are thread-safe.
     */
    private final class RaftMessagePoster {
        private static final int MAX_OPEN_REQUESTS = 4;
        private static final int MAX_QUEUED = 64;

        private final EventLoop loop = context.dialer().nextLoop();
        private final AtomicInteger pending = new AtomicInteger();
        private final Queue<RaftMessage> queue = new ArrayDeque<>();
        private int openRequests;

        /** Queues a message; returns false if the queue is full. */
        boolean post(RaftMessage message) {
            if (closed || isHandshakeRejected) {
                return false;
            }
            if (pending.incrementAndGet() > MAX_QUEUED + MAX_OPEN_REQUESTS) {
                pending.decrementAndGet();
                return false;
            }
            loop.execute(() -> {
                queue.add(message);
                sendNext();
            });
            return true;
        }

        private void sendNext() {
            while (!closed && openRequests < MAX_OPEN_REQUESTS && !queue.isEmpty()) {
                openRequests++;
                send(queue.remove());
            }
        }

        private void send(RaftMessage message) {
            PeerUrl url = currentUrl().orElse(null);
            if (url == null) {
                onResponse(0, PeerResponse.failed("the member has no usable peer URL"));
                return;
            }
            ProtoWriter content = new ProtoWriter();
            MessageCodec.write(message, content);
            FullHttpRequest request = newRequest(
                    url, HttpMethod.POST, "/raft", Unpooled.wrappedBuffer(content.array(), 0, content.size()));
            request.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, "application/protobuf")
                    .set(HttpHeaderNames.CONTENT_LENGTH, content.size());
            sendRequest(url, loop, request, response -> {
                if (response.status() != 204) {
                    markUrlFailed(url);
                }
                onResponse(content.size(), response);
            });
        }

        private void onResponse(int bytes, PeerResponse response) {
            openRequests--;
            pending.decrementAndGet();
            if (closed) {
                return;
            }
            if (response.status() == 204) {
                markActive();
                reportSent(bytes);
            } else {
                markFailed(response.reason());
                if (response.hasResponse()) {
                    context.listener()
                            .rejected(member, response.status(), response.text().strip());
                }
                reportDropped(response.reason());
            }
            sendNext();
        }

        void close() {
            loop.execute(queue::clear);
        }
    }

    /**
     * Sends periodic probes to a member, to measure the round-trip time and the clock difference. Owned by an event
     * loop.
     */
    private final class Prober {
        private final EventLoop loop = context.dialer().nextLoop();
        private @Nullable ScheduledFuture<?> schedule;

        void start() {
            long nanos = context.options().probeInterval().toNanos();
            loop.execute(() -> schedule = repeat(loop, this::probe, nanos, nanos, TimeUnit.NANOSECONDS));
        }

        void close() {
            loop.execute(() -> {
                if (schedule != null) {
                    schedule.cancel(false);
                }
            });
        }

        private void probe() {
            currentUrl().ifPresent(url -> {
                FullHttpRequest request = newRequest(url, HttpMethod.GET, "/raft/probing", Unpooled.EMPTY_BUFFER);
                sendRequest(url, loop, request, this::onResponse);
            });
        }

        private void onResponse(PeerResponse response) {
            Instant now = Instant.now();
            if (response.status() != 200) {
                context.listener().probeFailed(member, response.reason());
                return;
            }
            if (!closed && writer(StreamType.MESSAGE) != null) {
                // Both directions work. A request that failed after the streams had opened must not count forever.
                markActive();
            }
            try {
                String remoteTime = JsonParser.parseString(response.text())
                        .getAsJsonObject()
                        .get("Now")
                        .getAsString();
                Instant localTime = now.minus(response.took().dividedBy(2));
                Duration clockDifference = Duration.between(
                        localTime, OffsetDateTime.parse(remoteTime).toInstant());
                context.listener().probed(member, response.took(), clockDifference);
            } catch (JsonParseException
                    | IllegalStateException
                    | UnsupportedOperationException
                    | NullPointerException
                    | DateTimeParseException malformed) {
                context.listener().probeFailed(member, "the response is malformed: " + malformed.getMessage());
            }
        }
    }
}
