package dev.pharos.kvstore.watch;

import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.watch.ChangeBatchQueue.PendingBatches;
import dev.pharos.kvstore.watch.WatchHub.OpenWatches;
import dev.pharos.kvstore.watch.WatchHub.WatchMetricsListener;
import dev.pharos.kvstore.watch.WatchHub.WatchMetricsListener.Gauges;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchLimits;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions.LeaderRequirement;
import dev.pharos.raft.check.OwnerThread;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.WatchCancelReason;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The watch engine of a member. Requests only record what is needed; {@link #turn} does the resulting work. Owned by
 * the hub's thread.
 *
 * <p>Every watcher has a position: it has received all its events below that revision. A <em>synced</em> watcher gets
 * new events from {@link SyncedDelivery} as they arrive. If that is not possible at once, the watcher only keeps its
 * position, and {@link UnsyncedDelivery} serves it later, from the recent events or the history.
 *
 * <pre>
 *            starts now, or at a future revision
 *   created -------------------------------------> synced <-------------+
 *      |                                             |                  |
 *      |                      connection is full,    |                  | caught up
 *      |                      tenant's turn is over, |                  |
 *      |                      or disk must be read   v                  |
 *      +-----------------------------------------> unsynced ------------+
 *            starts in the past                      |
 *                                                    v
 *                                                  canceled: compacted, or a revision is too large
 * </pre>
 *
 * <p><b>Memory</b> does not grow with watchers times events: nothing is queued for a watcher, and only one response is
 * encoded at a time. <b>Time</b> is divided among tenants: a turn gives each tenant a little work for its synced
 * watchers, and then a fixed amount of work to the unsynced watchers of the next tenants. Beyond that, a turn visits a
 * watcher at most once for each span of new events, and a tenant's quota limits its watchers.
 */
final class WatchEngine {
    private static final String TOO_MANY_ON_STREAM = "etcdserver: too many watchers on the stream";
    private static final String TOO_MANY = "etcdserver: too many watchers on the member";

    private final OwnerThread owner = new OwnerThread("the watch engine");
    private final EventFeed feed;
    private final WatcherRegistry registry;

    /**
     * Each kind of delivery has its own sender, so that a small change does not replace the encoding of a large one.
     */
    private final EventSender syncedSender;

    private final EventSender unsyncedSender;
    private final UnsyncedDelivery unsyncedDelivery;
    private final SyncedDelivery syncedDelivery;
    private final WatchLimits limits;
    private final ProgressNotifier progress;
    private final WatchMetricsListener metrics;
    private long sentEvents;

    private Gauges lastGauges = new Gauges(0, 0, 0);

    WatchEngine(
            AsyncHistoryReader history, WatchHubOptions options, RandomGenerator random, WatchMetricsListener metrics) {
        this.feed = new EventFeed(
                new RecentEvents(options.recentBytes(), options.readLimit(), history.revision()), history);
        this.registry = new WatcherRegistry(random);
        this.progress = new ProgressNotifier(feed, random, options.progressInterval());
        this.syncedSender = new EventSender(feed, options);
        this.unsyncedSender = new EventSender(feed, options);
        this.unsyncedDelivery = new UnsyncedDelivery(feed, registry, unsyncedSender, progress, options);
        this.syncedDelivery = new SyncedDelivery(feed, registry, syncedSender, unsyncedDelivery);
        this.limits = options.limits();
        this.metrics = metrics;
    }

    WatchStreamState open(WatchSink sink, WatchStreamOptions options, long nowNanos) {
        owner.check();
        WatchStreamState stream = registry.open(sink, options);
        progress.add(stream, nowNanos);
        return stream;
    }

    void create(WatchStreamState stream, WatchSpec spec) {
        owner.check();
        if (stream.closed) {
            return;
        }
        long current = feed.current();
        Optional<String> rejection = rejectionReason(stream, spec);
        if (rejection.isPresent()) {
            stream.respond(WatchMessage.rejected(current, rejection.get()));
            return;
        }
        long startRevision = spec.startRevision();
        long compactRevision = feed.history.compactRevision();
        if (startRevision > 0 && startRevision < compactRevision) {
            long id = idOf(stream, spec);
            stream.respond(WatchMessage.created(current, id), WatchMessage.compacted(id, compactRevision));
            return;
        }
        if (!registry.tryCharge(stream, spec.range())) {
            reject(
                    stream,
                    "etcdserver: too many watchers for the share of "
                            + stream.options.memory().tenant());
            return;
        }
        long id = idOf(stream, spec);
        start(registry.register(stream, id, spec), startRevision, current);
        stream.respond(WatchMessage.created(current, id));
    }

    private static long idOf(WatchStreamState stream, WatchSpec spec) {
        return spec.watchId() == 0 ? stream.nextWatchId() : spec.watchId();
    }

    private void start(Watcher watcher, long startRevision, long current) {
        if (startRevision == 0) {
            watcher.startAt(current + 1);
        } else if (startRevision > current) {
            watcher.startInFuture(startRevision);
        } else {
            watcher.startAt(startRevision);
            if (startRevision <= feed.dispatched()) {
                unsyncedDelivery.add(watcher);
            }
        }
    }

    private Optional<String> rejectionReason(WatchStreamState stream, WatchSpec spec) {
        if (spec.startRevision() < 0) {
            return Optional.of(WatchCancelReason.NEGATIVE_START_REVISION.text());
        }
        if (spec.range().isEmpty()) {
            return Optional.of(WatchCancelReason.EMPTY_RANGE.text());
        }
        if (spec.watchId() != 0 && stream.watchers.containsKey(spec.watchId())) {
            return Optional.of(WatchCancelReason.DUPLICATE_WATCH_ID.text());
        }
        if (stream.watchers.size() >= limits.watchersPerStream()) {
            return Optional.of(TOO_MANY_ON_STREAM);
        }
        for (Quota quota : stream.options.quotas().apply(spec.range().key())) {
            if (registry.watchersOf(quota.subject()) >= quota.limit(Quota.Limit.WATCHES)) {
                return Optional.of(quota.describeExcess(Quota.Limit.WATCHES));
            }
        }
        return registry.watchers() >= limits.watchers() ? Optional.of(TOO_MANY) : Optional.empty();
    }

    /** Rejects a request to create a watch. */
    void reject(WatchStreamState stream, String reason) {
        owner.check();
        if (!stream.closed) {
            stream.respond(WatchMessage.rejected(feed.current(), reason));
        }
    }

    /** Cancels a watcher. Like etcd, it doesn't respond if the id is unknown. */
    void cancel(WatchStreamState stream, long id) {
        owner.check();
        if (stream.closed) {
            return;
        }
        Watcher watcher = stream.watchers.get(id);
        if (watcher == null) {
            stream.sink.requestDone();
            return;
        }
        registry.remove(watcher);
        stream.respond(WatchMessage.canceled(feed.current(), id));
    }

    void requestProgress(WatchStreamState stream) {
        notifyProgress(stream);
        if (!stream.closed) {
            stream.sink.requestDone();
        }
    }

    /** Sends a progress notification that the client hasn't requested. */
    void notifyProgress(WatchStreamState stream) {
        owner.check();
        if (!stream.closed) {
            progress.request(stream);
        }
    }

    /** Whether a range with this key is watched. Watches of single keys don't count. */
    boolean isWatched(Bytes key) {
        owner.check();
        return registry.index.hasRangeWith(key);
    }

    long oldestNeededRevision(long first) {
        owner.check();
        // Events at the compact revision have lost their previous values, so a watcher also needs the revision before.
        return registry.streams.stream()
                .flatMap(stream -> stream.unsynced.stream())
                .filter(watcher -> watcher.position() >= first)
                .mapToLong(watcher -> Math.max(first, watcher.position() - 1))
                .min()
                .orElse(0);
    }

    List<OpenWatches> listWatches() {
        owner.check();
        return registry.listWatches();
    }

    int watchersOf(Quota.Subject subject) {
        owner.check();
        return registry.watchersOf(subject);
    }

    /** The connection is ready again. */
    void ready(WatchStreamState stream) {
        owner.check();
        stream.sendResponses();
        unsyncedDelivery.enqueue(stream);
    }

    void close(WatchStreamState stream) {
        owner.check();
        if (!stream.closed) {
            progress.remove(stream);
            registry.close(stream);
        }
    }

    void end(WatchStreamState stream, EtcdError why) {
        owner.check();
        if (!stream.closed) {
            close(stream);
            stream.sink.onEnd(why);
        }
    }

    void endAll(EtcdError why) {
        List.copyOf(registry.streams).forEach(stream -> end(stream, why));
    }

    void endStreamsThatRequireLeader(EtcdError why) {
        for (WatchStreamState stream : List.copyOf(registry.streams)) {
            if (stream.options.leaderRequirement() == LeaderRequirement.NEEDED) {
                end(stream, why);
            }
        }
    }

    void addChanges(PendingBatches batches) {
        owner.check();
        if (batches.lostThrough() > feed.recent.newest()) {
            feed.recent.reset(batches.lostThrough());
        }
        batches.batches().forEach(this::commit);
    }

    private void commit(ChangeBatch batch) {
        long newest = feed.recent.newest();
        if (batch.revision() <= newest) {
            return;
        }
        List<Event> newEvents = batch.events();
        if (!newEvents.isEmpty() && newEvents.get(0).revision() <= newest) {
            newEvents = newEvents.stream()
                    .filter(event -> event.revision() > newest)
                    .toList();
        } else if (!newEvents.isEmpty() && newEvents.get(0).revision() > newest + 1) {
            // Every revision has an event, so some changes are missing here. They will be read from the history.
            feed.recent.reset(newEvents.get(0).revision() - 1);
        }
        feed.recent.add(new ChangeBatch(batch.revision(), newEvents));
    }

    void tick(long nowNanos) {
        owner.check();
        progress.tick(nowNanos);
        unsyncedDelivery.tick(nowNanos);
    }

    /** Returns when {@link #tick} must be called next. */
    OptionalLong nextDeadline() {
        OptionalLong forReads = unsyncedDelivery.nextDeadline();
        OptionalLong forProgress = progress.nextDeadline();
        return forReads.isPresent() && forReads.getAsLong() - forProgress.orElse(forReads.getAsLong()) <= 0
                ? forReads
                : forProgress;
    }

    /**
     * Sends new events to synced watchers, and serves some unsynced ones. Returns whether there may be more to do
     * immediately.
     */
    boolean turn() {
        owner.check();
        syncedDelivery.run();
        boolean more = unsyncedDelivery.run();
        progress.respondToRequests();
        report();
        return more;
    }

    private void report() {
        long sent = syncedSender.sentEvents() + unsyncedSender.sentEvents() - sentEvents;
        if (sent > 0) {
            sentEvents += sent;
            metrics.eventsSent(sent);
        }
        Gauges now = registry.gauges();
        if (!now.equals(lastGauges)) {
            lastGauges = now;
            metrics.gauges(now);
        }
    }

    /** Returns how many events all turns have sent. */
    long sentEvents() {
        return sentEvents;
    }
}
