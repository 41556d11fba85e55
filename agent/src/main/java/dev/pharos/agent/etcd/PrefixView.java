package dev.pharos.agent.etcd;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchProgressRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.MethodDescriptor;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * All keys of a prefix, exactly as they were at one revision. A watch with the agent's own user keeps them current.
 *
 * <p>Whenever that watch ends, the keys are loaded again, because the cluster may have been restored from a backup
 * meanwhile. Until then the view keeps the old keys, and isn't {@linkplain #isLive live}.
 */
final class PrefixView {
    private static final System.Logger LOG = System.getLogger(PrefixView.class.getName());
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TOO_LARGE_DELAY = Duration.ofMinutes(10);
    private static final Duration MAX_STALL = Duration.ofSeconds(5);
    private static final Duration PROGRESS_RETRY = Duration.ofMillis(20);
    private static final long MAX_CATCH_UP_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int PAGE_BYTES = 4 << 20;
    private static final int FIRST_PAGE_KEYS = 16;
    private static final int MAX_PAGE_KEYS = 1000;
    private static final long ALL_WATCHES = -1;
    private static final Pattern VERSION = Pattern.compile("3\\.(\\d{1,4})\\.(\\d{1,4}).*");

    private record Waiter(long revision, long deadlineNanos, Runnable callback) {}

    private final Upstream upstream;
    private final Bytes prefix;
    private final KeyRange keys;
    private final long maxBytes;
    private volatile long heldBytes;
    private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(200), Duration.ofSeconds(10));
    private final Queue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::revision));

    private @Nullable SortedKeyValues entries;

    /** Has the revision of the entries. */
    private ResponseHeader header = ResponseHeader.getDefaultInstance();

    private long changedNanos;
    private long historyStartNanos = System.nanoTime();
    private @Nullable ViewWatch watch;
    private boolean isWaitCheckScheduled;
    private String loggedProblem = "";
    private volatile Optional<String> rejection = Optional.empty();

    PrefixView(Upstream upstream, Bytes prefix, long maxBytes) {
        this.upstream = upstream;
        this.prefix = prefix;
        this.keys = KeyRange.prefix(prefix);
        this.maxBytes = maxBytes;
    }

    KeyRange keys() {
        return keys;
    }

    boolean isLoaded() {
        return entries != null;
    }

    /** Whether the view is receiving the changes, as far as is known. */
    boolean isLive() {
        return watch != null && watch.isCreated && !watch.isStalled;
    }

    /** Thread-safe. */
    long heldBytes() {
        return heldBytes;
    }

    /** Whether the view is live and has at least this revision. */
    boolean hasReached(long revision) {
        return isLive() && header.getRevision() >= revision;
    }

    ResponseHeader header() {
        return header;
    }

    /** Returns when the keys last changed, by {@link System#nanoTime}. */
    long changedNanos() {
        return changedNanos;
    }

    /** Returns when the cluster was last found to be restored or replaced, or else when the view was created. */
    long historyStartNanos() {
        return historyStartNanos;
    }

    boolean hasWriteAfter(KeyRange range, long revision) {
        return entries == null || entries.hasWriteAfter(range, revision);
    }

    Optional<RangeResponse> read(RangeRequest request) {
        return Optional.ofNullable(entries)
                .map(loaded -> loaded.read(request).setHeader(header).build());
    }

    /** Calls back when the view {@link #hasReached} a revision, or after a timeout of one second. */
    void awaitRevision(long revision, Runnable callback) {
        if (!isLive() || hasReached(revision) || watch == null || !watch.hasExactProgress) {
            callback.run();
            return;
        }
        waiters.add(new Waiter(revision, System.nanoTime() + MAX_CATCH_UP_NANOS, callback));
        watch.requestProgress();
        scheduleWaitCheck();
    }

    private void scheduleWaitCheck() {
        if (!isWaitCheckScheduled && !waiters.isEmpty()) {
            isWaitCheckScheduled = true;
            upstream.later(PROGRESS_RETRY, this::checkWaiters);
        }
    }

    /** A server doesn't respond to a progress request while the watch is behind, so the request is repeated. */
    private void checkWaiters() {
        isWaitCheckScheduled = false;
        if (watch == null || waiters.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        if (waiters.stream().anyMatch(waiter -> now - waiter.deadlineNanos() > 0)) {
            watch.markStalled();
        }
        watch.isProgressPending = false;
        watch.requestProgress();
        releaseWaiters();
        scheduleWaitCheck();
    }

    private void releaseWaiters() {
        List<Waiter> released = new ArrayList<>();
        while (!waiters.isEmpty() && (!isLive() || hasReached(waiters.element().revision()))) {
            released.add(waiters.remove());
        }
        released.forEach(waiter -> waiter.callback().run());
    }

    /** Returns why the cluster has rejected the last read of the keys. Thread-safe. */
    Optional<String> rejection() {
        return rejection;
    }

    /** Loads the keys and follows them, until the channel is closed. */
    void load() {
        RangeRequest firstPage = RangeRequest.newBuilder()
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString())
                .setLimit(FIRST_PAGE_KEYS)
                .build();
        loadPage(firstPage, new SortedKeyValues(), upstream.newestRevision());
    }

    private void loadPage(RangeRequest request, SortedKeyValues loaded, long revisionBefore) {
        call(KVGrpc.getRangeMethod(), request, (page, failure) -> {
            rejection = page == null
                            && CompletionCause.of(failure) instanceof CallFailedException call
                            && call.isRejection()
                            && !call.is(EtcdError.COMPACTED)
                    ? Optional.of("the cluster rejects reads for --follow " + prefix + ": " + call.getMessage())
                    : Optional.empty();
            if (page == null) {
                retry(String.valueOf(CompletionCause.of(failure).getMessage()));
                return;
            }
            long revision = request.getRevision() > 0
                    ? request.getRevision()
                    : page.getHeader().getRevision();
            page.getKvsList().forEach(loaded::put);
            heldBytes = loaded.sizeBytes();
            if (heldBytes > maxBytes) {
                dropTooLarge();
            } else if (page.getMore()) {
                loadPage(nextPage(request, page).setRevision(revision).build(), loaded, revisionBefore);
            } else {
                if (revision < revisionBefore) {
                    upstream.resetRevision(revision);
                }
                boolean isOtherCluster = entries != null && page.getHeader().getClusterId() != header.getClusterId();
                if (isOtherCluster || revision < header.getRevision()) {
                    historyStartNanos = System.nanoTime();
                }
                upstream.markAvailable();
                changedNanos = System.nanoTime();
                entries = loaded;
                header = page.getHeader().toBuilder().setRevision(revision).build();
                watch = new ViewWatch();
            }
        });
    }

    private static RangeRequest.Builder nextPage(RangeRequest request, RangeResponse page) {
        Bytes last = Bytes.fromByteString(page.getKvs(page.getKvsCount() - 1).getKey());
        long fittingKeys = (long) page.getKvsCount() * PAGE_BYTES / page.getSerializedSize();
        return request.toBuilder()
                .setKey(last.successor().toByteString())
                .setLimit(Math.max(1, Math.min(Math.min(fittingKeys, 4 * request.getLimit()), MAX_PAGE_KEYS)));
    }

    private <Q, A> void call(MethodDescriptor<Q, A> method, Q request, BiConsumer<@Nullable A, Throwable> callback) {
        whenDone(upstream.channel().call(RpcRequest.of(method, request, CALL_TIMEOUT)), callback, upstream.loop());
    }

    private void retry(String problem) {
        stopWatch(problem);
        upstream.later(Duration.ofMillis(backoff.nextMillisWithJitter(ThreadLocalRandom.current())), this::load);
    }

    private void dropTooLarge() {
        entries = null;
        heldBytes = 0;
        stopWatch("the keys exceed the limit of " + maxBytes
                + " bytes; raise --follow-max-bytes, or follow a narrower prefix");
        upstream.later(TOO_LARGE_DELAY, this::load);
    }

    private void stopWatch(String problem) {
        if (!problem.equals(loggedProblem) && !upstream.loop().isShuttingDown()) {
            loggedProblem = problem;
            LOG.log(Level.WARNING, "the copy of {0} is not being updated, retrying: {1}", prefix, problem);
        }
        ViewWatch stopped = watch;
        watch = null;
        if (stopped != null) {
            stopped.stream.close();
        }
        releaseWaiters();
    }

    /** Whether a server sends a requested progress notification only after all earlier events (etcd#15220, #17507). */
    static boolean hasExactProgress(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            return false;
        }
        int minor = Integer.parseInt(parts.group(1));
        int patch = Integer.parseInt(parts.group(2));
        return minor > 5 || (minor == 5 && patch >= 13) || (minor == 4 && patch >= 31);
    }

    private final class ViewWatch implements StreamListener<WatchResponse> {
        private final RequestStream<WatchRequest> stream;
        private boolean isCreated;
        private boolean isStalled;
        private long stalls;
        private boolean hasExactProgress;
        private boolean isProgressPending;

        ViewWatch() {
            stream = upstream.channel().open(WatchGrpc.getWatchMethod(), this, LeaderRequirement.REQUIRED);
            stream.request(1);
            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(keys.key().toByteString())
                            .setRangeEnd(keys.rangeEnd().toByteString())
                            .setStartRevision(header.getRevision() + 1)
                            .setProgressNotify(true))
                    .build());
        }

        /** The next response ends the stall, but for a quiet prefix there may be none. */
        void markStalled() {
            isStalled = true;
            long stall = ++stalls;
            upstream.later(MAX_STALL, () -> {
                if (watch == this && isStalled && stalls == stall) {
                    retry("the member does not respond to watch progress requests");
                }
            });
        }

        void requestProgress() {
            if (!isProgressPending) {
                isProgressPending = true;
                stream.send(WatchRequest.newBuilder()
                        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                        .build());
            }
        }

        @Override
        public void onMessage(WatchResponse response) {
            upstream.loop().execute(() -> {
                if (watch == this) {
                    stream.request(1);
                    handle(response);
                }
            });
        }

        private void handle(WatchResponse response) {
            if (response.getCanceled()) {
                retry(response.getCompactRevision() > 0 ? "the history was compacted" : response.getCancelReason());
            } else if (response.getCreated()) {
                onCreated(response.getHeader());
            } else if (entries != null) {
                advance(entries, response);
            }
        }

        private void onCreated(ResponseHeader created) {
            if (created.getClusterId() != header.getClusterId()) {
                retry("the cluster has been replaced");
                return;
            }
            call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), (status, failure) -> {
                hasExactProgress = status != null
                        && status.getHeader().getMemberId() == created.getMemberId()
                        && hasExactProgress(status.getVersion());
                isCreated = true;
                if (watch == this) {
                    backoff.reset();
                    loggedProblem = "";
                    LOG.log(Level.INFO, "following {0} from revision {1,number,#}", prefix, header.getRevision());
                }
            });
        }

        private void advance(SortedKeyValues current, WatchResponse response) {
            long revision = response.getHeader().getRevision();
            for (Event event : response.getEventsList()) {
                changedNanos = System.nanoTime();
                current.apply(event);
                revision = event.getKv().getModRevision();
            }
            header = response.getHeader().toBuilder()
                    .setRevision(Math.max(revision, header.getRevision()))
                    .build();
            isStalled = false;
            isProgressPending &= response.getWatchId() != ALL_WATCHES;
            heldBytes = current.sizeBytes();
            if (heldBytes > maxBytes) {
                dropTooLarge();
                return;
            }
            releaseWaiters();
            if (!waiters.isEmpty()) {
                requestProgress();
            }
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            if (!upstream.loop().isShuttingDown()) {
                upstream.loop().execute(() -> {
                    if (watch == this) {
                        retry(failure.map(Throwable::getMessage).orElse("the member closed the watch stream"));
                    }
                });
            }
        }
    }
}
