package dev.pharos.agent.etcd;

import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One watch on the cluster, with its recent events. It has all events from {@link #firstRevision} to {@link #revision}.
 *
 * <p>It reads at the pace of its fastest subscriber. A slower one whose events have been dropped continues on another
 * feed. A feed is never resumed: when it ends, each subscriber continues from its own position. It closes
 * when its last subscriber leaves. Each call to a subscriber may unsubscribe any of them.
 */
final class WatchFeed {
    /** The feed stops reading when no subscriber has taken this much. */
    private static final int MAX_UNDELIVERED_BYTES = 256 << 10;

    /** What the cluster may still send to a paused stream. */
    private static final int WINDOW_BYTES = 1 << 20;

    /** The estimated heap overhead of a parsed event. */
    private static final int EVENT_OVERHEAD_BYTES = 200;

    /** What subscribers of the same feed have in common. */
    record Topic(CallerCredentials caller, KeyRange keys, boolean hasPrevious) {
        Topic withKeys(KeyRange other) {
            return new Topic(caller, other, hasPrevious);
        }
    }

    private final SharedWatches owner;
    private final Upstream upstream;
    private final Topic topic;
    private final UpstreamWatchStream stream;
    private final Set<LocalWatch> subscribers = new LinkedHashSet<>();
    private final NavigableMap<Long, List<Event>> history = new TreeMap<>();
    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private long firstRevision;
    private long revision;
    private long reportedRevision;

    /** Up to this revision, a notification may answer a request from before this feed was on its stream. */
    private long doubtfulRevision;

    private long historyBytes;
    private long undeliveredBytes;
    private @Nullable Account undelivered;
    private boolean isConnected;
    private boolean isAnnouncing;

    WatchFeed(SharedWatches owner, Upstream upstream, UpstreamWatchStream stream, Topic topic, long startRevision) {
        this.owner = owner;
        this.upstream = upstream;
        this.stream = stream;
        this.topic = topic;
        this.firstRevision = startRevision;
        this.revision = startRevision - 1;
    }

    void start() {
        stream.add(
                this,
                WatchCreateRequest.newBuilder()
                        .setKey(topic.keys().key().toByteString())
                        .setRangeEnd(topic.keys().rangeEnd().toByteString())
                        .setStartRevision(firstRevision)
                        .setPrevKv(topic.hasPrevious())
                        .setProgressNotify(true)
                        .build());
    }

    boolean isConnected() {
        return isConnected;
    }

    private boolean isPaused() {
        return undeliveredBytes > MAX_UNDELIVERED_BYTES;
    }

    Topic topic() {
        return topic;
    }

    /** Returns the header of the last response. */
    ResponseHeader header() {
        return header;
    }

    long firstRevision() {
        return firstRevision;
    }

    long revision() {
        return revision;
    }

    /**
     * Returns the revision of the last requested progress notification. Old servers send it ahead of events
     * (etcd#15220), so it may be passed on, but no event is skipped because of it.
     */
    long reportedRevision() {
        return reportedRevision;
    }

    /** Whether a subscriber could begin at this revision without waiting for slow ones. */
    boolean canServe(long startRevision) {
        return firstRevision <= startRevision && !isPaused();
    }

    /** Returns the events from a revision on, as one list for each revision. */
    Collection<List<Event>> eventsFrom(long startRevision) {
        return history.tailMap(startRevision, true).values();
    }

    void subscribe(LocalWatch subscriber) {
        subscribers.add(subscriber);
    }

    void unsubscribe(LocalWatch subscriber) {
        if (subscribers.remove(subscriber) && subscribers.isEmpty()) {
            close();
        }
    }

    /** Called when a subscriber has taken all events. */
    void onDelivered() {
        if (undeliveredBytes == 0) {
            return;
        }
        undeliveredBytes = 0;
        releaseUndelivered();
        // After the other subscribers have had their turn.
        upstream.loop().execute(this::trim);
        stream.resume(this);
    }

    void trim() {
        while (!history.isEmpty() && historyBytes - undeliveredBytes > owner.historyLimitBytes(this)) {
            firstRevision = history.firstKey() + 1;
            history.pollFirstEntry().getValue().forEach(event -> historyBytes -= sizeOf(event));
        }
    }

    private static long sizeOf(Event event) {
        return (long) event.getSerializedSize() + EVENT_OVERHEAD_BYTES;
    }

    /** Asks the cluster for a new {@link #reportedRevision}. It may not respond. */
    void requestProgress() {
        stream.requestProgress();
    }

    /** Returns the subscribers, those that are furthest behind first, so that their next feed serves all. */
    private List<LocalWatch> close() {
        releaseUndelivered();
        stream.remove(this);
        owner.remove(this);
        List<LocalWatch> former = new ArrayList<>(subscribers);
        former.sort(Comparator.comparingLong(LocalWatch::nextRevision));
        subscribers.clear();
        return former;
    }

    private void append(List<Event> events) {
        for (Event event : events) {
            revision = event.getKv().getModRevision();
            history.computeIfAbsent(revision, first -> new ArrayList<>(1)).add(event);
            historyBytes += sizeOf(event);
            undeliveredBytes += sizeOf(event);
        }
    }

    /** Waits for the responses that have already arrived, so that subscribers get them together. */
    private void announce() {
        if (!isAnnouncing) {
            isAnnouncing = true;
            upstream.loop().execute(() -> {
                isAnnouncing = false;
                List.copyOf(subscribers).forEach(LocalWatch::onAdvanced);
            });
        }
    }

    void onResponse(WatchResponse response) {
        if (response.getCanceled()) {
            close().forEach(subscriber -> subscriber.onCanceled(response));
            return;
        }
        header = response.getHeader();
        if (response.getCreated()) {
            isConnected = true;
            doubtfulRevision = stream.hasRequestedProgress() ? header.getRevision() : 0;
            List.copyOf(subscribers).forEach(subscriber -> subscriber.onConnected(header));
        } else if (response.getEventsCount() > 0) {
            append(response.getEventsList());
            announce();
            if (isPaused()) {
                stream.pause(this);
            }
            chargeUndelivered();
        } else {
            revision = Math.max(revision, header.getRevision());
            List.copyOf(subscribers).forEach(LocalWatch::onIdle);
        }
    }

    private void chargeUndelivered() {
        releaseUndelivered();
        LocalWatch payer = subscribers.iterator().next();
        undelivered = payer.openAccount();
        undelivered.charge(undeliveredBytes + (isPaused() ? WINDOW_BYTES : 0));
        if (undelivered.isOverdrawn()) {
            payer.onOverdrawn();
        }
    }

    private void releaseUndelivered() {
        if (undelivered != null) {
            undelivered.close();
            undelivered = null;
        }
    }

    void onProgress(ResponseHeader current) {
        if (current.getRevision() > doubtfulRevision) {
            reportedRevision = current.getRevision();
            announce();
        }
    }

    void onFailed(Status status, Metadata trailers) {
        close().forEach(subscriber -> subscriber.onFailed(status, trailers, isConnected));
    }
}
