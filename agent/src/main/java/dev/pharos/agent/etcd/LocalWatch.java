package dev.pharos.agent.etcd;

import dev.pharos.agent.etcd.WatchFeed.Topic;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.WatchCancelReason;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest.FilterType;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a local client. All that it remembers is the next revision that the client needs, so it can move from
 * one feed to another without losing or repeating an event.
 */
final class LocalWatch {
    /** A response gets no further revision once it has this size. */
    private static final int BATCH_BYTES = 256 << 10;

    /** Servers send fragments of this size by default. */
    private static final int FRAGMENT_BYTES = 3 << 19;

    /** The cluster sends no progress notification for a busy feed, even if none of its events are for this watch. */
    private static final long NOTIFY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Set<WatchCancelReason> AUTH_REASONS = EnumSet.of(
            WatchCancelReason.PERMISSION_DENIED,
            WatchCancelReason.INVALID_AUTH_TOKEN,
            WatchCancelReason.AUTH_OLD_REVISION,
            WatchCancelReason.USER_EMPTY);

    private final LocalWatchStream stream;
    private final SharedWatches watches;
    private final WatchCreateRequest request;
    private final KeyRange keys;
    private final long chargedBytes;

    private Topic topic;
    private @Nullable WatchFeed feed;
    private long nextRevision;

    /** A progress notification has told the client that it may resume here. */
    private long resumeRevision;

    /** What the stream had seen of the cluster when the last feed failed. */
    private @Nullable ResponseHeader beforeFailure;

    private long lastSentNanos = System.nanoTime();
    private boolean isClosed;

    /** Creates a watch from a request that has its id and start revision. */
    LocalWatch(
            LocalWatchStream stream,
            SharedWatches watches,
            WatchCreateRequest request,
            Topic topic,
            long chargedBytes) {
        this.chargedBytes = chargedBytes;
        this.stream = stream;
        this.watches = watches;
        this.request = request;
        this.keys = keysOf(request);
        this.topic = topic;
        this.nextRevision = request.getStartRevision();
    }

    /** In a watch, an empty key is the lowest one. */
    static KeyRange keysOf(WatchCreateRequest request) {
        Bytes key = request.getKey().isEmpty() ? KeyRange.all().key() : Bytes.fromByteString(request.getKey());
        return KeyRange.from(key, Bytes.fromByteString(request.getRangeEnd()));
    }

    long id() {
        return request.getWatchId();
    }

    long chargedBytes() {
        return chargedBytes;
    }

    long startRevision() {
        return request.getStartRevision();
    }

    /** Returns the first revision that the client still needs. */
    long nextRevision() {
        return nextRevision;
    }

    /** Returns the revision up to which the client has been sent all events. */
    long completeRevision() {
        return feed != null && nextRevision > feed.revision()
                ? Math.max(nextRevision - 1, feed.reportedRevision())
                : nextRevision - 1;
    }

    void requestProgress() {
        if (feed != null) {
            feed.requestProgress();
        }
    }

    void onProgressSent(long revision) {
        resumeRevision = Math.max(resumeRevision, revision + 1);
    }

    void subscribe() {
        subscribe(nextRevision);
    }

    /**
     * Servers send no progress notification for a watch that starts after their revision, so a new feed starts at the
     * current revision.
     */
    void subscribeAfterCurrent() {
        subscribe(nextRevision - 1);
    }

    private void subscribe(long startOfNewFeed) {
        if (!isClosed) {
            join(startOfNewFeed);
            stream.wake(this);
        }
    }

    private void join(long startOfNewFeed) {
        // After a failure, only the creation of a feed shows whether the cluster still has the same history.
        moveTo(watches.find(topic, nextRevision)
                .filter(candidate -> beforeFailure == null || !candidate.isConnected())
                .findFirst()
                .orElseGet(() -> openFeed(startOfNewFeed)));
    }

    private WatchFeed openFeed(long startRevision) {
        return watches.openShared(topic, startRevision)
                .orElseGet(() -> watches.openPrivate(stream.privateFeedStream(), topic.withKeys(keys), startRevision));
    }

    /** Opens a new feed, so that the cluster reports a compacted start even if another feed still has the events. */
    void subscribeAlone() {
        moveTo(openFeed(nextRevision));
    }

    private void moveTo(WatchFeed next) {
        WatchFeed previous = feed;
        feed = next;
        next.subscribe(this);
        if (previous != null && previous != next) {
            previous.unsubscribe(this);
        }
    }

    void close() {
        isClosed = true;
        if (feed != null) {
            feed.unsubscribe(this);
            feed = null;
        }
        watches.removeWatch();
    }

    /** Sends the next events, and returns whether more are waiting. */
    boolean sendBatch() {
        WatchFeed source = feed;
        if (source == null) {
            return false;
        }
        if (nextRevision < source.firstRevision()) {
            join(nextRevision);
            return true;
        }
        if (nextRevision <= source.revision()) {
            Optional<WatchFeed> older = watches.findOlder(source, nextRevision);
            if (older.isPresent()) {
                moveTo(older.get());
                return true;
            }
            send(source, takeBatch(source));
            if (nextRevision <= source.revision()) {
                return true;
            }
        }
        source.onDelivered();
        return false;
    }

    private List<Event> takeBatch(WatchFeed source) {
        List<Event> batch = new ArrayList<>();
        long bytes = 0;
        for (List<Event> ofRevision : source.eventsFrom(nextRevision)) {
            if (bytes >= BATCH_BYTES) {
                nextRevision = ofRevision.get(0).getKv().getModRevision();
                return batch;
            }
            for (Event event : ofRevision) {
                if (isWanted(event)) {
                    batch.add(event);
                    bytes += event.getSerializedSize();
                }
            }
        }
        nextRevision = source.revision() + 1;
        return batch;
    }

    private boolean isWanted(Event event) {
        FilterType filter = event.getType() == Event.EventType.PUT ? FilterType.NOPUT : FilterType.NODELETE;
        return keys.contains(Bytes.fromByteString(event.getKv().getKey()))
                && !request.getFiltersList().contains(filter);
    }

    private void send(WatchFeed source, List<Event> events) {
        if (events.isEmpty()) {
            if (request.getProgressNotify() && System.nanoTime() - lastSentNanos > NOTIFY_NANOS) {
                send(response(source, source.revision()));
            }
            return;
        }
        long revision = events.get(events.size() - 1).getKv().getModRevision();
        WatchResponse.Builder response = response(source, revision);
        long bytes = 0;
        for (Event event : events) {
            bytes += event.getSerializedSize();
            if (request.getFragment() && bytes > FRAGMENT_BYTES && response.getEventsCount() > 0) {
                send(response.setFragment(true));
                response = response(source, revision);
                bytes = event.getSerializedSize();
            }
            response.addEvents(event);
        }
        send(response);
    }

    private WatchResponse.Builder response(WatchFeed source, long revision) {
        return WatchResponse.newBuilder()
                .setHeader(source.header().toBuilder().setRevision(revision))
                .setWatchId(id());
    }

    private void send(WatchResponse.Builder response) {
        lastSentNanos = System.nanoTime();
        stream.respond(response);
    }

    /** A cluster that was restored or replaced has other events for the same revisions. Only the client can decide. */
    void onConnected(ResponseHeader header) {
        ResponseHeader before = beforeFailure;
        beforeFailure = null;
        if (before != null
                && (header.getClusterId() != before.getClusterId()
                        || header.getRaftTerm() < before.getRaftTerm()
                        || header.getRevision() < before.getRevision())) {
            stream.interrupt("the cluster has lost revisions or was replaced");
        }
    }

    /** Opens an account of the client, for events that no subscriber has taken. */
    Account openAccount() {
        return stream.openResponseAccount();
    }

    /** Called when the undelivered events exceed the client's account. */
    void onOverdrawn() {
        stream.interrupt("too many undelivered events for this client");
    }

    /** There are new events, or a new {@link WatchFeed#reportedRevision}. */
    void onAdvanced() {
        stream.wake(this);
    }

    /** The cluster has sent its periodic progress notification. */
    void onIdle() {
        WatchFeed source = feed;
        if (source == null || !request.getProgressNotify()) {
            stream.wake(this);
            return;
        }
        boolean isCaughtUp = nextRevision >= source.firstRevision()
                && source.eventsFrom(nextRevision).isEmpty();
        if (isCaughtUp && nextRevision <= source.revision() + 1 && stream.isReady()) {
            nextRevision = source.revision() + 1;
            send(response(source, source.revision()));
        }
    }

    /** The cluster has rejected or cancelled the watch, which ends the feed. */
    void onCanceled(WatchResponse response) {
        feed = null;
        if (isClosed) {
            return;
        }
        if (response.getCompactRevision() > 0) {
            onCompacted(response);
        } else if (WatchCancelReason.withText(response.getCancelReason())
                .filter(AUTH_REASONS::contains)
                .isPresent()) {
            stream.interrupt("the cluster denied permission to continue a watch: " + response.getCancelReason());
        } else if (!topic.keys().equals(keys)) {
            // The other keys of the feed may be the reason.
            topic = topic.withKeys(keys);
            subscribe();
        } else {
            stream.cancel(this, response);
        }
    }

    private void onCompacted(WatchResponse response) {
        if (nextRevision < response.getCompactRevision() && resumeRevision >= response.getCompactRevision()) {
            nextRevision = resumeRevision;
        }
        if (nextRevision >= response.getCompactRevision()) {
            subscribe();
        } else {
            stream.cancel(this, response);
        }
    }

    /** The feed has ended for another reason. */
    void onFailed(Status status, Metadata trailers, boolean wasConnected) {
        feed = null;
        if (beforeFailure == null) {
            beforeFailure = stream.newestHeader();
        }
        if (!isClosed) {
            stream.onFeedFailed(this, status, trailers, wasConnected);
        }
    }
}
