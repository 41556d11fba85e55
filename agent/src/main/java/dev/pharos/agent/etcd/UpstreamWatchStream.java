package dev.pharos.agent.etcd;

import dev.pharos.client.internal.channel.ForwardedCall;
import dev.pharos.wire.proto.etcdserverpb.WatchCancelRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchProgressRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * A watch stream to the cluster. It stops reading while any of its feeds is paused, so it carries either one shared
 * feed or the private feeds of one local stream. It closes with its last feed.
 */
final class UpstreamWatchStream extends ClientCall.Listener<WatchResponse> {
    private static final long ALL_WATCHES = -1;

    private final Upstream upstream;
    private final ForwardedCall<WatchRequest, WatchResponse> call;

    /** The open feeds, with their ids once they are created. */
    private final Map<WatchFeed, Long> ids = new HashMap<>();

    private final Map<Long, WatchFeed> created = new HashMap<>();

    /** Servers answer creations in their order. A feed stays here until then, also if it closes. */
    private final Queue<WatchFeed> creating = new ArrayDeque<>();

    private final Set<WatchFeed> paused = new HashSet<>();
    private boolean isReading;
    private boolean isProgressRequested;
    private boolean hasRequestedProgress;
    private boolean isClosed;

    UpstreamWatchStream(Upstream upstream, CallerCredentials caller) {
        this.upstream = upstream;
        this.call = upstream.openStream(WatchGrpc.getWatchMethod(), caller, this);
        read();
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean hasRequestedProgress() {
        return hasRequestedProgress;
    }

    void add(WatchFeed feed, WatchCreateRequest request) {
        ids.put(feed, ALL_WATCHES);
        creating.add(feed);
        call.send(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    void remove(WatchFeed feed) {
        Long id = ids.remove(feed);
        if (ids.isEmpty()) {
            isClosed = true;
            call.cancel();
            return;
        }
        if (id != null && created.remove(id) != null) {
            cancel(id);
        }
        resume(feed);
    }

    private void cancel(long id) {
        call.send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
    }

    void pause(WatchFeed feed) {
        paused.add(feed);
    }

    void resume(WatchFeed feed) {
        paused.remove(feed);
        read();
    }

    private void read() {
        if (!isReading && paused.isEmpty()) {
            isReading = true;
            call.request(1);
        }
    }

    /** Asks for a progress notification, once for all concurrent callers. The cluster may not respond. */
    void requestProgress() {
        if (!isProgressRequested) {
            isProgressRequested = true;
            upstream.loop().execute(() -> {
                isProgressRequested = false;
                if (creating.isEmpty() && call.isReady()) {
                    hasRequestedProgress = true;
                    call.send(WatchRequest.newBuilder()
                            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                            .build());
                }
            });
        }
    }

    @Override
    public void onMessage(WatchResponse response) {
        if (response.getCreated()) {
            onCreated(response);
        } else if (response.getWatchId() == ALL_WATCHES) {
            List.copyOf(created.values()).forEach(feed -> feed.onProgress(response.getHeader()));
        } else {
            WatchFeed feed = created.get(response.getWatchId());
            if (feed != null) {
                feed.onResponse(response);
            }
        }
        isReading = false;
        read();
    }

    private void onCreated(WatchResponse response) {
        WatchFeed feed = creating.poll();
        if (feed != null && ids.containsKey(feed)) {
            if (!response.getCanceled()) {
                ids.put(feed, response.getWatchId());
                created.put(response.getWatchId(), feed);
            }
            feed.onResponse(response);
        } else if (!response.getCanceled()) {
            cancel(response.getWatchId());
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        isClosed = true;
        List.copyOf(ids.keySet()).forEach(feed -> feed.onFailed(status, trailers));
    }
}
