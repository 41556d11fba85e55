package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.MessageCodec;
import dev.pharos.raft.codec.ProtoWriter;
import dev.pharos.raft.model.RaftMessage;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends Raft messages in POST requests, each message at most once. Owned by an event loop; {@link #post} and
 * {@link #close} are thread-safe.
 */
final class RaftMessagePoster {
    private static final int MAX_OPEN_REQUESTS = 4;
    private static final int MAX_QUEUED = 64;

    private final PeerConnectionContext context;
    private final long member;
    private final PeerAddressRotation addresses;
    private final PeerStatus status;
    private final EventLoop loop;
    private final PeerHttpRequest requests;
    private final AtomicInteger pending = new AtomicInteger();
    private final Queue<RaftMessage> queue = new ArrayDeque<>();
    private int openRequests;
    private volatile boolean closed;

    RaftMessagePoster(PeerConnectionContext context, long member, PeerAddressRotation addresses, PeerStatus status) {
        this.context = context;
        this.member = member;
        this.addresses = addresses;
        this.status = status;
        this.loop = context.dialer().nextLoop();
        this.requests = new PeerHttpRequest(context, loop);
    }

    /** Queues a message; returns false if the queue is full. */
    boolean post(RaftMessage message) {
        if (closed || pending.incrementAndGet() > MAX_QUEUED + MAX_OPEN_REQUESTS) {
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
        PeerUrl url = addresses.current().orElse(null);
        if (url == null) {
            onResponse(0, PeerResponse.failed("the member has no usable peer URL"));
            return;
        }
        ProtoWriter content = new ProtoWriter();
        MessageCodec.write(message, content);
        requests.post(url, Unpooled.wrappedBuffer(content.array(), 0, content.size()), response -> {
            if (response.status() != 204) {
                addresses.markFailed(url);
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
            status.markActive();
            context.listener().sent(member, bytes);
        } else {
            status.markFailed(response.reason());
            if (response.hasResponse()) {
                context.listener()
                        .rejected(member, response.status(), response.text().strip());
            }
            context.listener().sendFailed(member, response.reason());
            context.inbox().unreachable(member);
        }
        sendNext();
    }

    void close() {
        closed = true;
        loop.execute(queue::clear);
    }
}
