package dev.pharos.kvstore.watch;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.watch.AsyncHistoryReader.HistoryRead;
import dev.pharos.kvstore.watch.EventSender.Selection;
import dev.pharos.kvstore.watch.EventSpan.Slice;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.internal.Tenant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Brings unsynced watchers up to date (etcd: syncWatchers). Tenants take turns, for the hub's thread and for reads of
 * the history. So do the streams of a tenant and the watchers of a stream, with one span at a time. Owned by the hub's
 * thread.
 *
 * <p>A stream with unsynced watchers is in one of three states. It is <em>runnable</em>, or it is <em>waiting</em> for
 * a read that its next watcher needs, or it is in no queue until its connection is ready again.
 */
final class UnsyncedDelivery {
    /** The work of one tenant before the next one gets its turn. The hub then also looks for new events. */
    static final long TURN_WORK = 1024L * EventSender.RESPONSE_WORK;

    /** The work for one stream before the next one. Its responses then go to the connection in one write. */
    private static final long STREAM_WORK = 128L * EventSender.RESPONSE_WORK;

    /** How many reads of the history may be in progress: one for each lane. */
    static final int CONCURRENT_READS = 2;

    private static final int MAX_QUICK_EVENTS = 16;

    /** How long the reads are kept for watchers whose connections are full. */
    private static final long KEEP_READS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The watcher has missed a revision and must read the current state before watching again. */
    private static final String TOO_MANY_EVENTS =
            "etcdserver: more keys changed in one revision than fit into the memory of the member";

    private final EventFeed feed;
    private final WatcherRegistry registry;
    private final EventSender sender;
    private final ProgressNotifier progress;
    private final int maxFurtherEvents;

    private final TenantQueue runnable = new TenantQueue();

    /** Reads of a few previous pairs, which live watchers need. They never wait for a read of a large revision. */
    private final Lane quick = new Lane();

    private final Lane slow = new Lane();

    /** The last tick at which there was something to do. */
    private long busyNanos;

    private boolean wasBusy;

    /** The streams that wait for one kind of read, of which one is in progress at a time. */
    private static final class Lane {
        final TenantQueue waiting = new TenantQueue();
        boolean isReading;
    }

    UnsyncedDelivery(
            EventFeed feed,
            WatcherRegistry registry,
            EventSender sender,
            ProgressNotifier progress,
            WatchHubOptions options) {
        this.feed = feed;
        this.registry = registry;
        this.sender = sender;
        this.progress = progress;
        this.maxFurtherEvents = options.readLimit().events();
    }

    /** Makes a watcher unsynced. Its position must have been dispatched. */
    void add(Watcher watcher) {
        registry.markUnsynced(watcher);
        enqueue(watcher.stream);
    }

    /** Makes the stream runnable, unless it is in a queue already. */
    void enqueue(WatchStreamState stream) {
        if (!stream.queued && !stream.closed) {
            stream.queued = true;
            runnable.add(stream);
        }
    }

    /** Does the work of one turn. Returns whether there is more to do immediately. */
    boolean run() {
        wasBusy |= !runnable.isEmpty() || quick.isReading || slow.isReading;
        for (long work = 0; work < TURN_WORK && !runnable.isEmpty(); ) {
            work += serve(runnable.nextTenant());
        }
        startRead(quick);
        startRead(slow);
        if (runnable.isEmpty()) {
            sender.forgetSelection();
        }
        if (!registry.hasUnsynced()) {
            feed.forgetReads();
        }
        return !runnable.isEmpty();
    }

    /** Frees the reads that no watcher has been able to use for some time. */
    void tick(long nowNanos) {
        if (wasBusy) {
            wasBusy = false;
            busyNanos = nowNanos;
        } else if (nowNanos - busyNanos >= KEEP_READS_NANOS) {
            feed.forgetReads();
        }
    }

    OptionalLong nextDeadline() {
        return feed.hasReads() ? OptionalLong.of(busyNanos + KEEP_READS_NANOS) : OptionalLong.empty();
    }

    /** Serves the streams of a tenant, and returns the work. */
    private long serve(Tenant tenant) {
        long work = 0;
        while (work < TURN_WORK) {
            WatchStreamState stream = runnable.poll(tenant);
            if (stream == null) {
                break;
            }
            long before = sender.work();
            serve(stream);
            work += EventSender.ITEM_WORK + sender.work() - before;
        }
        return work;
    }

    /** Serves the next watchers of a stream that was taken from a queue, and puts the stream where it now belongs. */
    private void serve(WatchStreamState stream) {
        stream.queued = false;
        long limit = sender.work() + STREAM_WORK;
        while (!stream.closed && stream.canSend()) {
            Watcher watcher = stream.nextUnsynced();
            if (watcher == null) {
                progress.resume(stream);
                return;
            }
            if (sender.work() >= limit) {
                enqueue(stream);
                return;
            }
            if (!tryServe(watcher)) {
                stream.queued = true;
                laneOf(watcher, feed.spanAt(watcher.position())).waiting.add(stream);
                return;
            }
        }
    }

    /** Sends a watcher at most one response. Returns false if something must be read from the history first. */
    private boolean tryServe(Watcher watcher) {
        WatchStreamState stream = watcher.stream;
        stream.lacksPrevious = null;
        if (feed.isCompacted(watcher.position())) {
            cancel(watcher, WatchMessage.compacted(watcher.id, feed.history.compactRevision()));
            return true;
        }
        if (watcher.isPreviousTooLarge()) {
            cancel(watcher, WatchMessage.failed(feed.dispatched(), watcher.id, TOO_MANY_EVENTS));
            return true;
        }
        EventSpan span = feed.spanAt(watcher.position());
        if (span == null) {
            return false;
        }
        Selection selection = sender.select(watcher, sender.sliceOf(span, watcher));
        if (selection.through() >= watcher.position()) {
            registry.markSynced(watcher);
            sender.send(watcher, selection, Math.max(feed.dispatched(), span.through()));
            if (watcher.position() <= feed.dispatched()) {
                registry.markUnsynced(watcher);
            }
        } else if (selection.isTooLarge()) {
            cancel(watcher, WatchMessage.failed(feed.dispatched(), watcher.id, TOO_MANY_EVENTS));
        } else {
            stream.lacksPrevious = selection.lacksPrevious();
            return false;
        }
        return true;
    }

    private void cancel(Watcher watcher, WatchMessage reason) {
        registry.remove(watcher);
        watcher.stream.sink.send(reason);
    }

    private Lane laneOf(Watcher watcher, @Nullable EventSpan span) {
        long revision = watcher.position();
        boolean isQuick = span != null
                && (span.between(revision, revision).events().size() <= MAX_QUICK_EVENTS
                        || sender.sliceOf(span, watcher).size() <= MAX_QUICK_EVENTS);
        return isQuick ? quick : slow;
    }

    private void startRead(Lane lane) {
        while (!lane.isReading && !lane.waiting.isEmpty()) {
            read(lane, lane.waiting.nextTenant());
        }
    }

    /** Starts the read for the tenant's stream that has waited longest. */
    private void read(Lane lane, Tenant tenant) {
        WatchStreamState stream = Objects.requireNonNull(lane.waiting.poll(tenant));
        Watcher watcher = stream.nextUnsynced();
        EventSpan span = watcher == null ? null : feed.spanAt(watcher.position());
        if (watcher == null || laneOf(watcher, span) != lane || (span != null && !watcher.has(WatchFlag.PREVIOUS))) {
            // The watcher has been canceled, or it needs something else by now.
            runnable.add(stream);
            return;
        }
        lane.isReading = true;
        if (span == null) {
            feed.history.readEvents(watcher.position(), result -> onEventsRead(lane, stream, result));
        } else {
            readPrevious(lane, watcher, span);
        }
    }

    /** Reads the previous pairs in the same turn. Otherwise the streams could keep evicting each other's events. */
    private void onEventsRead(Lane lane, WatchStreamState stream, Optional<HistoryRead> result) {
        Watcher watcher = stream.closed ? null : stream.nextUnsynced();
        if (watcher != null
                && watcher.has(WatchFlag.PREVIOUS)
                && result.isPresent()
                && result.get().span().contains(watcher.position())) {
            share(result);
            readPrevious(lane, watcher, result.get().span());
        } else {
            onRead(lane, stream, result);
        }
    }

    private void readPrevious(Lane lane, Watcher watcher, EventSpan span) {
        WatchStreamState stream = watcher.stream;
        List<Event> further = furtherEvents(stream, lane.waiting.streamsOf(stream.tenant));
        feed.history.readPrevious(span, nextEvents(watcher, span), further, result -> {
            if (result.isEmpty()) {
                markPreviousTooLarge(watcher);
            }
            onRead(lane, stream, result);
        });
    }

    /** Returns the events that a watcher gets at its position, without decoding those of a large revision. */
    private static List<Event> nextEvents(Watcher watcher, EventSpan span) {
        List<Event> events = span.sliceOf(watcher.range.range()).events();
        int[] indexes = IntStream.range(
                        EventSpan.indexOf(events, watcher.position(), 0),
                        EventSpan.indexOf(events, watcher.position() + 1, 0))
                .filter(index -> watcher.wants(events.get(index)))
                .toArray();
        return Lists.transform(Ints.asList(indexes), events::get);
    }

    /** Returns further events whose previous pairs the tenant will need, because a read for each would be slow. */
    private List<Event> furtherEvents(WatchStreamState first, Collection<WatchStreamState> others) {
        List<Event> further = new ArrayList<>();
        long limit = sender.work() + (long) EventSender.ITEM_WORK * maxFurtherEvents;
        int visited = 0;
        for (Watcher watcher : first.unsynced) {
            if (++visited > maxFurtherEvents || sender.work() > limit) {
                break;
            }
            EventSpan span = watcher.has(WatchFlag.PREVIOUS) ? feed.spanAt(watcher.position()) : null;
            Slice slice = span == null ? null : sender.sliceOf(span, watcher);
            if (slice != null) {
                List<Event> events = slice.events();
                events.subList(EventSpan.indexOf(events, watcher.position(), 0), events.size()).stream()
                        .limit(maxFurtherEvents)
                        .filter(event -> watcher.wants(event) && !feed.knowsPrevious(event))
                        .forEach(further::add);
                visited += slice.size();
            }
        }
        others.stream()
                .limit(maxFurtherEvents)
                .map(stream -> stream.lacksPrevious)
                .filter(Objects::nonNull)
                .forEach(further::add);
        return further;
    }

    /** Also marks the watchers that need the same pairs, so that the history isn't read for each of them. */
    private static void markPreviousTooLarge(Watcher watcher) {
        for (Watcher other = watcher.range.first(); other != null; other = other.next) {
            if (!other.isSynced() && other.position() == watcher.position() && other.selector() == watcher.selector()) {
                other.markPreviousTooLarge();
            }
        }
    }

    /** Serves the stream that asked for the read at once, because later reads may evict the result. */
    private void onRead(Lane lane, WatchStreamState requester, Optional<HistoryRead> result) {
        lane.isReading = false;
        share(result);
        serve(requester);
    }

    /** Keeps the result of a read, and makes the streams runnable that can use it. */
    private void share(Optional<HistoryRead> result) {
        wasBusy = true;
        result.ifPresent(feed::keep);
        sender.forgetSelection();
        for (Lane each : List.of(quick, slow)) {
            each.waiting.removeIf(stream -> canContinue(stream, result)).forEach(runnable::add);
        }
    }

    private boolean canContinue(WatchStreamState stream, Optional<HistoryRead> result) {
        Watcher watcher = stream.nextUnsynced();
        if (watcher == null || watcher.isPreviousTooLarge() || feed.isCompacted(watcher.position())) {
            return true;
        }
        Event event = stream.lacksPrevious;
        return result.isPresent()
                && (event == null
                        ? result.get().span().contains(watcher.position())
                        : result.get().hasPrevious(event));
    }

    /** A queue of streams for each tenant. */
    private static final class TenantQueue {
        /** In the order of the tenants' turns. No queue is empty. */
        private final Map<Tenant, ArrayDeque<WatchStreamState>> queues = new LinkedHashMap<>();

        boolean isEmpty() {
            return queues.isEmpty();
        }

        void add(WatchStreamState stream) {
            queues.computeIfAbsent(stream.tenant, first -> new ArrayDeque<>(2)).addLast(stream);
        }

        /** Returns the tenant whose turn it is, and puts it behind the others. The queue must not be empty. */
        Tenant nextTenant() {
            Tenant tenant = queues.keySet().iterator().next();
            queues.put(tenant, Objects.requireNonNull(queues.remove(tenant)));
            return tenant;
        }

        @Nullable
        WatchStreamState poll(Tenant tenant) {
            ArrayDeque<WatchStreamState> own = queues.get(tenant);
            if (own != null && own.size() == 1) {
                queues.remove(tenant);
            }
            return own == null ? null : own.removeFirst();
        }

        Collection<WatchStreamState> streamsOf(Tenant tenant) {
            ArrayDeque<WatchStreamState> own = queues.get(tenant);
            return own == null ? List.of() : own;
        }

        /** Removes the streams that match, and returns them. */
        List<WatchStreamState> removeIf(Predicate<WatchStreamState> matches) {
            List<WatchStreamState> removed = new ArrayList<>();
            queues.values().removeIf(own -> {
                own.removeIf(stream -> matches.test(stream) && removed.add(stream));
                return own.isEmpty();
            });
            return removed;
        }
    }
}
