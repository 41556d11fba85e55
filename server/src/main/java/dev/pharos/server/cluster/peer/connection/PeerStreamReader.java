package dev.pharos.server.cluster.peer.connection;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one stream from another member open. Owned by an event loop.
 *
 * <pre>
 *   connecting --- 200 ---> open --- closed, timeout, error ---+
 *      |                                                       v
 *      +------- rejected, no response -------------------> waiting ---> connecting
 * </pre>
 *
 * <p>After an open stream is lost, the first attempt doesn't wait. If an attempt then gets no response, the member's
 * process has probably ended, and Raft is told so, once. A member that stops may still answer the first attempts.
 */
// The handler reports the result of a connection attempt.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerStreamReader {
    private final PeerConnectionContext context;
    private final long member;
    private final StreamType type;
    private final PeerAddressRotation addresses;
    private final PeerStatus status;
    private final EventLoop loop;
    private @Nullable Channel channel;
    private boolean closed;

    /** Whether the stream has been open since the member was last reported as gone. */
    private boolean wasOpen;

    private long probedAt = System.nanoTime() - TimeUnit.HOURS.toNanos(1);

    PeerStreamReader(
            PeerConnectionContext context,
            long member,
            StreamType type,
            PeerAddressRotation addresses,
            PeerStatus status) {
        this.context = context;
        this.member = member;
        this.type = type;
        this.addresses = addresses;
        this.status = status;
        this.loop = context.dialer().nextLoop();
    }

    void start() {
        loop.execute(this::connect);
    }

    void close() {
        loop.execute(() -> {
            closed = true;
            if (channel != null) {
                channel.close();
            }
        });
    }

    private void connect() {
        if (closed) {
            return;
        }
        PeerUrl url = addresses.current().orElse(null);
        if (url == null) {
            reportFailed("the member has no usable peer URL");
            return;
        }
        PeerStreamConnection incoming = new PeerStreamConnection(this, url);
        context.dialer()
                .connect(url, loop, context.options().readTimeout(), incoming)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        connectFailed(url, PeerResponse.reasonOf(connected.cause()));
                    }
                });
    }

    // Called by the connection.

    PeerConnectionContext context() {
        return context;
    }

    long member() {
        return member;
    }

    StreamType type() {
        return type;
    }

    /** The connection is established; returns whether it is still needed. */
    boolean attach(Channel newChannel) {
        channel = newChannel;
        return !closed;
    }

    void opened() {
        wasOpen = true;

        status.markActive();
        context.listener().streamOpened(member, type);
    }

    void connectFailed(PeerUrl url, String reason) {
        if (wasOpen && !closed) {
            wasOpen = false;
            context.inbox().gone(member);
        }
        addresses.markFailed(url);
        reportFailed(reason);
    }

    void rejected(PeerUrl url, int status, String text) {
        addresses.markFailed(url);
        context.listener().rejected(member, status, text);
        reportFailed("HTTP status " + status + " " + text);
    }

    /** The member has closed the stream, for example because it has accepted a newer one. */
    void closedByPeer() {
        reportLost("the member has closed it");
    }

    void readFailed(String reason) {
        status.markFailed("cannot read the " + type.pathName() + " stream: " + reason);
        reportLost(reason);
    }

    private void reportLost(String reason) {
        context.listener().streamLost(member, type, reason);
        // A stream that is closed as soon as it is open must not cause a busy loop.
        long now = System.nanoTime();
        boolean isProbing = now - probedAt > context.options().redialPause().toNanos();
        probedAt = now;
        reconnect(isProbing ? Duration.ZERO : context.options().redialPause());
    }

    private void reportFailed(String reason) {
        status.markFailed("cannot open the " + type.pathName() + " stream: " + reason);
        reconnect(context.options().redialPause());
    }

    private void reconnect(Duration pause) {
        channel = null;
        if (!closed && !loop.isShuttingDown()) {
            loop.schedule(this::connect, pause.toNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
