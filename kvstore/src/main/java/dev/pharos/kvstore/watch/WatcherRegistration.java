package dev.pharos.kvstore.watch;

import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.watch.protocol.WatchHubOptions.WatchLimits;
import dev.pharos.kvstore.watch.protocol.WatchMessage;
import dev.pharos.kvstore.watch.protocol.WatchSpec;
import dev.pharos.wire.internal.WatchCancelReason;
import java.util.Optional;

/** Creates and cancels watchers. Owned by the hub's thread. */
final class WatcherRegistration {
    private static final String TOO_MANY_ON_STREAM = "etcdserver: too many watchers on the stream";
    private static final String TOO_MANY = "etcdserver: too many watchers on the member";

    private final EventFeed feed;
    private final WatcherRegistry registry;
    private final UnsyncedDelivery unsynced;
    private final WatchLimits limits;

    WatcherRegistration(EventFeed feed, WatcherRegistry registry, UnsyncedDelivery unsynced, WatchLimits limits) {
        this.feed = feed;
        this.registry = registry;
        this.unsynced = unsynced;
        this.limits = limits;
    }

    void create(WatchStreamState stream, WatchSpec spec) {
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
        WatchedRange range = registry.admit(stream, spec.range());
        if (range == null) {
            reject(
                    stream,
                    "etcdserver: too many watchers for the share of "
                            + stream.options.memory().tenant());
            return;
        }
        long id = idOf(stream, spec);
        stream.mergeGroups(feed.dispatched());
        Watcher watcher = new Watcher(id, range, stream.main, spec.flags());
        registry.register(watcher);
        assignGroup(watcher, startRevision, current);
        registry.updateSlowWatchers(stream);
        stream.respond(WatchMessage.created(current, id));
    }

    private static long idOf(WatchStreamState stream, WatchSpec spec) {
        return spec.watchId() == 0 ? stream.nextWatchId() : spec.watchId();
    }

    private void assignGroup(Watcher watcher, long startRevision, long current) {
        WatchStreamState stream = watcher.range.stream;
        if (startRevision == 0) {
            watcher.startAt(current + 1);
        } else if (startRevision > current) {
            watcher.startInFuture(startRevision);
        } else {
            watcher.startAt(startRevision);
            if (startRevision < stream.mainPosition(feed.dispatched())) {
                WatcherGroup group = new WatcherGroup(stream, startRevision);
                group.members.add(watcher);
                watcher.group = group;
                stream.otherGroups.add(group);
                unsynced.enqueue(stream);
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

    /** Cancels a watcher. Like etcd, it doesn't respond if the id is unknown. */
    void cancel(WatchStreamState stream, long id) {
        Watcher watcher = stream.watchers.get(id);
        if (watcher == null) {
            stream.sink.requestDone();
            return;
        }
        registry.remove(watcher);
        stream.mergeGroups(feed.dispatched());
        registry.updateSlowWatchers(stream);
        stream.respond(WatchMessage.canceled(feed.current(), id));
    }

    void reject(WatchStreamState stream, String reason) {
        stream.respond(WatchMessage.rejected(feed.current(), reason));
    }
}
