package dev.pharos.agent.etcd;

import dev.pharos.agent.etcd.ReadProbes.Consistency;
import dev.pharos.agent.etcd.ReadProbes.Probe;
import dev.pharos.agent.etcd.WatchFeed.Topic;
import dev.pharos.runtime.budget.FieldCount;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.GoStatusText;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.internal.WatchCancelReason;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The watch stream of a local client. It handles one request at a time, and sends events only while the client takes
 * them, one response for each watch in turn.
 */
final class LocalWatchStream extends LocalCall {
    private static final long NO_WATCH = -1;
    private static final Duration RESUBSCRIBE_DELAY = Duration.ofMillis(100);
    private static final Duration PROGRESS_RETRY = Duration.ofMillis(50);
    private static final int MAX_PROGRESS_ATTEMPTS = 100;

    /** The estimated heap overhead of a watch and its feed. */
    private static final int WATCH_BYTES = 512;

    private final SharedWatches shared;
    private final Upstream upstream;
    private final ReadProbes probes;
    private final Map<Long, LocalWatch> watches = new HashMap<>();

    /** The watches that may have events to send, in the order of their turns. */
    private final Set<LocalWatch> awake = new LinkedHashSet<>();

    /** Has the highest revision that the client has been sent. */
    private ResponseHeader newestHeader = ResponseHeader.getDefaultInstance();

    private @Nullable UpstreamWatchStream privateFeeds;
    private @Nullable ProgressRequest progress;

    private long nextId;
    private boolean wantsRequest;

    LocalWatchStream(
            ServerCall<byte[], byte[]> call,
            Metadata headers,
            SharedWatches shared,
            Upstream upstream,
            ReadProbes probes) {
        super(call, headers);
        this.shared = shared;
        this.upstream = upstream;
        this.probes = probes;
    }

    @Override
    void start() {
        sendHeaders(new Metadata());
        readRequest();
    }

    @Override
    public void onMessage(byte[] bytes) {
        WatchRequest request = parse(WatchRequest.parser(), bytes).orElse(WatchRequest.getDefaultInstance());
        if (isEnded()) {
            return;
        }
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> probes.ask(Probe.REVISION, retaining(this::startProgress));
            case REQUESTUNION_NOT_SET -> finishRequest();
        }
    }

    private void finishRequest() {
        wantsRequest = true;
        onReady();
    }

    @Override
    public void onReady() {
        if (wantsRequest && isReady()) {
            wantsRequest = false;
            readRequest();
        }
        while (isReady() && !awake.isEmpty()) {
            LocalWatch watch = awake.iterator().next();
            awake.remove(watch);
            if (watch.sendBatch()) {
                awake.add(watch);
            }
        }
        if (progress != null) {
            progress.scheduleCheck();
        }
    }

    void wake(LocalWatch watch) {
        awake.add(watch);
        onReady();
    }

    UpstreamWatchStream privateFeedStream() {
        if (privateFeeds == null || privateFeeds.isClosed()) {
            privateFeeds = new UpstreamWatchStream(upstream, caller());
        }
        return privateFeeds;
    }

    void respond(WatchResponse.Builder response) {
        if (response.getHeader().getRevision() > newestHeader.getRevision()) {
            newestHeader = response.getHeader();
            upstream.observeRevision(newestHeader.getRevision());
        }
        send(response.build().toByteArray());
    }

    Account openResponseAccount() {
        return upstream.openResponseAccount(this);
    }

    ResponseHeader newestHeader() {
        return newestHeader;
    }

    private void create(WatchCreateRequest request) {
        long start = request.getStartRevision();
        if (start < 0) {
            reject(newestHeader, WatchCancelReason.NEGATIVE_START_REVISION.text());
        } else {
            // Most watches start just after the current revision, and reading that one would be an error.
            check(request, shared.widen(LocalWatch.keysOf(request)), start > 1 ? start - 1 : start, false);
        }
    }

    /** Asks the cluster whether the caller may read the keys of a feed, and whether the start may be compacted. */
    private void check(WatchCreateRequest request, KeyRange feedKeys, long pastRevision, boolean mayBeCompacted) {
        Probe probe = Probe.of(caller(), feedKeys, Consistency.SERIALIZABLE).withPastRevision(pastRevision);
        probes.ask(probe, retaining(result -> {
            if (isEnded()) {
                return;
            }
            KeyRange keys = LocalWatch.keysOf(request);
            EtcdError error =
                    EtcdError.withMessage(result.status().getDescription()).orElse(null);
            if (result.status().isOk()) {
                open(request, result.header(), new Topic(caller(), feedKeys, request.getPrevKv()), mayBeCompacted);
            } else if (pastRevision > 0 && (error == EtcdError.COMPACTED || error == EtcdError.FUTURE_REVISION)) {
                check(request, feedKeys, 0, error == EtcdError.COMPACTED);
            } else if (error == EtcdError.PERMISSION_DENIED && !feedKeys.equals(keys)) {
                check(request, keys, pastRevision, mayBeCompacted);
            } else if (error != null && (error == EtcdError.PERMISSION_DENIED || error.requiresNewToken())) {
                reject(newestHeader, GoStatusText.of(result.status()));
            } else if (result.status().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                interrupt("the cluster did not respond in time");
            } else {
                end(result.status(), result.trailers());
            }
        }));
    }

    private void open(WatchCreateRequest request, ResponseHeader header, Topic topic, boolean mayBeCompacted) {
        long bytes = WATCH_BYTES + FieldCount.heapBytes(request);
        if (LocalWatch.keysOf(request).isEmpty()) {
            reject(header, WatchCancelReason.EMPTY_RANGE.text());
        } else if (request.getWatchId() != 0 && watches.containsKey(request.getWatchId())) {
            reject(header, WatchCancelReason.DUPLICATE_WATCH_ID.text());
        } else if (!memory().tryCharge(bytes)) {
            reject(header, "etcdserver: too many watchers for this client's share of the agent");
        } else {
            shared.addWatch();
            long id = request.getWatchId() != 0 ? request.getWatchId() : assignId();
            long start = request.getStartRevision() != 0 ? request.getStartRevision() : header.getRevision() + 1;
            WatchCreateRequest complete =
                    request.toBuilder().setWatchId(id).setStartRevision(start).build();
            LocalWatch watch = new LocalWatch(this, shared, complete, topic, bytes);
            watches.put(id, watch);
            respond(WatchResponse.newBuilder().setHeader(header).setWatchId(id).setCreated(true));
            if (mayBeCompacted) {
                watch.subscribeAlone();
            } else if (request.getStartRevision() == 0) {
                watch.subscribeAfterCurrent();
            } else {
                watch.subscribe();
            }
            finishRequest();
        }
    }

    private long assignId() {
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void reject(ResponseHeader header, String reason) {
        respond(WatchResponse.newBuilder()
                .setHeader(header)
                .setWatchId(NO_WATCH)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason));
        finishRequest();
    }

    private void cancel(long id) {
        LocalWatch watch = watches.get(id);
        if (watch != null) {
            respond(remove(watch).setHeader(newestHeader));
        }
        finishRequest();
    }

    /** Passes on why the cluster has cancelled a watch. */
    void cancel(LocalWatch watch, WatchResponse reason) {
        respond(remove(watch)
                .setHeader(reason.getHeader())
                .setCompactRevision(reason.getCompactRevision())
                .setCancelReason(reason.getCancelReason()));
    }

    private WatchResponse.Builder remove(LocalWatch watch) {
        watches.remove(watch.id());
        awake.remove(watch);
        memory().release(watch.chargedBytes());
        watch.close();
        return WatchResponse.newBuilder().setWatchId(watch.id()).setCanceled(true);
    }

    /** Continues on a new feed after a transient failure. Every watch gets either a new feed or an error. */
    void onFeedFailed(LocalWatch watch, Status status, Metadata trailers, boolean wasConnected) {
        if (!status.isOk() && (!RetryPolicy.STREAM.retries(status) || (requiresLeader() && !wasConnected))) {
            end(status, trailers);
        } else {
            upstream.later(RESUBSCRIBE_DELAY, watch::subscribe);
        }
    }

    /**
     * Ends the stream as a lost connection does: the client creates its watches again, with a new token if necessary.
     */
    void interrupt(String reason) {
        end(Status.UNAVAILABLE.withDescription(reason));
    }

    private void startProgress(ReadProbes.Result current) {
        if (current.status().isOk() && !watches.isEmpty()) {
            progress = new ProgressRequest(current.header());
            progress.askFeeds(MAX_PROGRESS_ATTEMPTS);
        }
        finishRequest();
    }

    @Override
    protected void onEnded() {
        watches.values().forEach(LocalWatch::close);
        watches.clear();
        awake.clear();
        progress = null;
    }

    /**
     * An open progress request. Clients resume all watches after the revision of the response, so it must be one that
     * all watches have reached, and no older than any event that was sent. If that doesn't happen, there is no
     * response, as from a server whose watches are behind.
     */
    private final class ProgressRequest {
        private final ResponseHeader current;
        private boolean isCheckScheduled;

        ProgressRequest(ResponseHeader current) {
            this.current = current;
        }

        private long target() {
            return Math.max(current.getRevision(), newestHeader.getRevision());
        }

        void askFeeds(int attemptsLeft) {
            if (progress != this) {
                return;
            }
            if (attemptsLeft == 0
                    || watches.values().stream().anyMatch(watch -> watch.startRevision() - 1 > target())) {
                progress = null;
                return;
            }
            // Include the feeds that have reached the target, because it may rise before the others respond.
            if (!isReached()) {
                watches.values().forEach(LocalWatch::requestProgress);
            }
            upstream.later(PROGRESS_RETRY, () -> askFeeds(attemptsLeft - 1));
        }

        private boolean isReached() {
            long target = target();
            return watches.values().stream()
                    .allMatch(watch -> watch.completeRevision() >= target && watch.startRevision() - 1 <= target);
        }

        void scheduleCheck() {
            if (!isCheckScheduled) {
                isCheckScheduled = true;
                upstream.loop().execute(this::answerIfReached);
            }
        }

        private void answerIfReached() {
            isCheckScheduled = false;
            if (progress == this && isReady() && !watches.isEmpty() && isReached()) {
                progress = null;
                long revision = target();
                watches.values().forEach(watch -> watch.onProgressSent(revision));
                respond(WatchResponse.newBuilder()
                        .setHeader(current.toBuilder().setRevision(revision))
                        .setWatchId(NO_WATCH));
            }
        }
    }
}
