package dev.pharos.client.internal.watch;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One watch on a {@link ResumingWatchStream}. Owner: the event loop. */
public final class StreamWatch {
    /**
     * The size limit of one revision. Only deletions of very many keys, or with their previous values, can exceed it.
     */
    private static final long MAX_ENCODED_BYTES = 64L << 20;

    /** The memory of a decoded event in addition to its encoded size. */
    private static final int EVENT_BYTES = 300;

    private final ResumingWatchStream stream;
    private final WatchCreateRequest request;
    private final Consumer<WatchNotification> listener;
    private final long maxRevisionBytes;
    private final FragmentAssembler assembler = new FragmentAssembler();

    /** The first revision that has not been delivered yet; 0 if the watch starts at the current revision. */
    private long nextRevision;

    /** The watch id on the current stream. */
    private long id;

    private boolean isEnded;

    StreamWatch(
            ResumingWatchStream stream,
            WatchCreateRequest request,
            Consumer<WatchNotification> listener,
            long maxRevisionBytes) {
        this.maxRevisionBytes = maxRevisionBytes;
        this.stream = stream;
        this.request = request;
        this.listener = listener;
        this.nextRevision = request.getStartRevision();
    }

    /** Returns the original request. */
    WatchCreateRequest request() {
        return request;
    }

    /** Cancels the watch. Notifications that have already arrived may still be delivered. */
    public void cancel() {
        stream.cancel(this);
    }

    /** Returns the first revision that has not been delivered yet. Call it on the event loop. */
    public long nextRevision() {
        return nextRevision;
    }

    long id() {
        return id;
    }

    boolean isEnded() {
        return isEnded;
    }

    void end() {
        isEnded = true;
        assembler.clear();
    }

    /** Returns the request that resumes the watch on a new stream. */
    WatchCreateRequest resumeRequest() {
        assembler.clear();
        return request.toBuilder().setStartRevision(nextRevision).build();
    }

    /** Returns a read of the same keys, which requires the same permission. */
    RangeRequest countRequest() {
        return RangeRequest.newBuilder()
                .setKey(request.getKey())
                .setRangeEnd(request.getRangeEnd())
                .setCountOnly(true)
                .build();
    }

    void onCreated(WatchResponse response) {
        id = response.getWatchId();
        deliver(response);
        if (nextRevision == 0) {
            nextRevision = response.getHeader().getRevision() + 1;
        }
    }

    /** Handles events and progress notifications. */
    void onResponse(WatchResponse response) {
        boolean isProgress = response.getEventsCount() == 0 && !response.getFragment() && assembler.isEmpty();
        if (isProgress) {
            nextRevision = Math.max(nextRevision, response.getHeader().getRevision() + 1);
            deliver(response);
            return;
        }
        WatchResponse complete = assembler.join(withoutOld(response));
        if (complete.getEventsCount() > 0) {
            nextRevision =
                    complete.getEvents(complete.getEventsCount() - 1).getKv().getModRevision() + 1;
            deliver(complete);
        }
        if (isRevisionTooLarge()) {
            cancel();
            deliver(CallFailedException.revisionTooLarge(nextRevision));
        }
    }

    private boolean isRevisionTooLarge() {
        long encoded = assembler.bufferedBytes();
        return encoded > MAX_ENCODED_BYTES
                || encoded + (long) EVENT_BYTES * assembler.bufferedEvents() > maxRevisionBytes;
    }

    /**
     * Removes events that were delivered before. Servers can repeat them, for example after they caught up with a
     * snapshot (etcd 15271).
     */
    private WatchResponse withoutOld(WatchResponse response) {
        if (response.getEventsCount() == 0 || response.getEvents(0).getKv().getModRevision() >= nextRevision) {
            return response;
        }
        List<Event> newEvents = response.getEventsList().stream()
                .filter(event -> event.getKv().getModRevision() >= nextRevision)
                .toList();
        return response.toBuilder().clearEvents().addAllEvents(newEvents).build();
    }

    /** Delivers the response that rejects the watch, with a reason that may explain more. */
    void deliverRejection(WatchResponse response, CallFailedException reason) {
        deliver(new WatchNotification(this, Optional.of(response), Optional.of(reason)));
    }

    void deliver(WatchResponse response) {
        deliver(WatchNotification.of(this, response));
    }

    void deliver(CallFailedException failure) {
        deliver(WatchNotification.of(this, failure));
    }

    private void deliver(WatchNotification notification) {
        if (!isEnded) {
            isEnded = notification.isEnd();
            listener.accept(notification);
        }
    }

    /**
     * Joins fragmented watch responses, so that the events of a revision are never split. Complete revisions are passed
     * on at once; at most one incomplete revision and one fragment are buffered. Owner: the event loop.
     */
    static final class FragmentAssembler {
        /** The events of the incomplete revision. */
        private final List<Event> buffered = new ArrayList<>();

        private long bufferedBytes;

        boolean isEmpty() {
            return buffered.isEmpty();
        }

        /** Returns the size of the incomplete revision. */
        long bufferedBytes() {
            return bufferedBytes;
        }

        int bufferedEvents() {
            return buffered.size();
        }

        void clear() {
            buffered.clear();
            bufferedBytes = 0;
        }

        /** Adds a response and returns the events of all complete revisions, which may be none. */
        WatchResponse join(WatchResponse part) {
            if (buffered.isEmpty() && !part.getFragment()) {
                return part;
            }
            int known = buffered.size();
            buffered.addAll(part.getEventsList());
            int complete = part.getFragment() ? startOfLastRevision(known) : buffered.size();
            WatchResponse joined = part.toBuilder()
                    .clearEvents()
                    .addAllEvents(buffered.subList(0, complete))
                    .setFragment(false)
                    .build();
            buffered.subList(0, complete).clear();
            bufferedBytes = complete == 0
                    ? bufferedBytes + part.getSerializedSize()
                    : buffered.stream().mapToLong(Event::getSerializedSize).sum();
            return joined;
        }

        /** The first {@code known} events belong to one revision, so only later ones are checked. */
        private int startOfLastRevision(int known) {
            if (buffered.isEmpty()) {
                return 0;
            }
            long last = revision(buffered.size() - 1);
            int start = buffered.size() - 1;
            while (start > known && revision(start - 1) == last) {
                start--;
            }
            return start == known && known > 0 && revision(0) == last ? 0 : start;
        }

        private long revision(int index) {
            return buffered.get(index).getKv().getModRevision();
        }
    }
}
