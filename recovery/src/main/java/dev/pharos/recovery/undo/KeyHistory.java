package dev.pharos.recovery.undo;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.formats.internal.RecipeKeys.LossDetector;
import dev.pharos.formats.internal.RecipeKeys.Role;
import dev.pharos.kvstore.backup.UndoPlan;
import dev.pharos.recovery.backup.LiveCluster;
import dev.pharos.recovery.backup.Moment;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchProgressRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The past changes of a key range, and their times. All methods block.
 *
 * @param present the last revision that is read
 */
public record KeyHistory(LiveCluster cluster, Timeline timeline, KeyRange range, long present) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration MIN_TIMEOUT = Duration.ofMinutes(1);
    private static final long NO_WATCH = -1;

    /** Before 3.4.25, etcd reports progress while a watch still catches up, so a single report proves nothing. */
    private static final int REPORTS_OF_ETCD = 10;

    /** Asks a member for the times of revisions. Throws an {@link ExitException} if the server is not Pharos. */
    public interface Timeline {
        JsonObject get(String page, Map<String, String> parameters) throws InterruptedException;
    }

    /**
     * Passes on all events after a revision, with their previous values. Puts that change neither the value nor the
     * lease are included.
     *
     * @param traffic gets the ordinary writes of the recipes instead
     * @return the oldest revision whose state is still available, if the history after {@code revision} is compacted.
     *     The events may then be incomplete.
     */
    OptionalLong read(long revision, Consumer<Event> events, Consumer<Event> traffic) throws InterruptedException {
        if (revision >= present) {
            return OptionalLong.empty();
        }
        TrafficFilter filter = new TrafficFilter(range, events, traffic);
        OptionalLong compacted = watch(revision, filter);
        filter.endRevision();
        // A watch may start at the compact revision, but the events of that revision have lost their previous values.
        return compacted.isPresent() || new KeyPages(cluster, range, revision).isAvailable()
                ? compacted
                : OptionalLong.of(revision + 1);
    }

    private OptionalLong watch(long revision, Consumer<Event> events) throws InterruptedException {
        int neededReports = isPharos() ? 1 : REPORTS_OF_ETCD;
        Responses responses = new Responses();
        var channel = cluster.client().rpc().channel();
        try (RequestStream<WatchRequest> stream =
                channel.open(WatchGrpc.getWatchMethod(), responses, LeaderRequirement.REQUIRED)) {
            stream.send(watchAfter(revision));
            for (int reports = 0; reports < neededReports; ) {
                WatchResponse response =
                        responses.next(stream, Collections.max(List.of(MIN_TIMEOUT, cluster.timeout())));
                if (response.getCompactRevision() != 0) {
                    return OptionalLong.of(response.getCompactRevision());
                }
                if (response.getCanceled()) {
                    throw ExitException.error("cannot read the history of the prefix: " + response.getCancelReason());
                }
                for (Event event : response.getEventsList()) {
                    if (event.getKv().getModRevision() > present) {
                        return OptionalLong.empty();
                    }
                    events.accept(event);
                }
                boolean isComplete = response.getWatchId() == NO_WATCH
                        && response.getHeader().getRevision() >= present;
                reports = isComplete ? reports + 1 : 0;
            }
            return OptionalLong.empty();
        }
    }

    private boolean isPharos() throws InterruptedException {
        try {
            JsonObject unused = timeline.get("moment", Map.of());
            return true;
        } catch (ExitException noMember) {
            return false;
        }
    }

    private WatchRequest watchAfter(long revision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(range.key().toByteString())
                        .setRangeEnd(range.rangeEnd().toByteString())
                        .setStartRevision(revision + 1)
                        .setPrevKv(true)
                        .setFragment(true))
                .build();
    }

    /** Returns which keys some revisions changed, and which of them were written again. Empty if that is compacted. */
    public Optional<UndoPlan.Change> changeOf(Revisions revisions) throws InterruptedException {
        return collect(revisions, false);
    }

    /**
     * Like {@link #changeOf}, for {@code --overwrite}, which also accepts one revision that looks like recipe traffic.
     */
    public Optional<UndoPlan.Change> forcedChangeOf(Revisions revisions) throws InterruptedException {
        return collect(revisions, revisions.first() == revisions.last());
    }

    private Optional<UndoPlan.Change> collect(Revisions revisions, boolean acceptsTraffic) throws InterruptedException {
        ChangeCollector change = new ChangeCollector(revisions);
        if (read(revisions.first() - 1, change::add, change::addTraffic).isPresent()) {
            return Optional.empty();
        }
        if (!change.changed.isEmpty()) {
            return Optional.of(new UndoPlan.Change(
                    change.changed::contains, change.writtenLater::contains, change.deleted, change.deleted, false));
        }
        if (change.traffic.isEmpty()) {
            throw ExitException.error(
                    "revision " + revisions + " changed no key with this prefix; to list the changes, omit --revision");
        }
        if (change.hasBookkeeping) {
            throw ExitException.error("revision " + revisions + " is ordinary traffic of locks, queues, counters or"
                    + " registrations; to list the changes, omit --revision");
        }
        if (!acceptsTraffic) {
            throw ExitException.error(
                    "revision " + revisions + " looks like ordinary traffic of queues, topics or counters;"
                            + " to list the changes, omit --revision. If one such revision is the mistake,"
                            + " specify only that one, and add --overwrite");
        }
        return Optional.of(new UndoPlan.Change(
                change.traffic::contains, change.writtenLater::contains, Set.of(), change.traffic, false));
    }

    /** Returns the keys that were written or deleted after a revision, as far as the history is not compacted. */
    public Set<ByteString> keysWrittenAfter(long revision) throws InterruptedException {
        Set<ByteString> keys = new HashSet<>();
        Consumer<Event> collect = event -> keys.add(event.getKv().getKey());
        OptionalLong from = OptionalLong.of(revision);
        while (from.isPresent()) {
            from = read(from.getAsLong(), collect, collect);
        }
        return keys;
    }

    /** Collects the keys of some revisions, and what happened to them later. */
    private static final class ChangeCollector {
        final Set<ByteString> changed = new HashSet<>();
        final Set<ByteString> writtenLater = new HashSet<>();
        final Set<ByteString> deleted = new HashSet<>();
        final Set<ByteString> traffic = new HashSet<>();

        /** A claim or a receipt proves that a recipe made the change. */
        boolean hasBookkeeping;

        private final Set<ByteString> writtenBetween = new HashSet<>();
        private final Revisions revisions;

        ChangeCollector(Revisions revisions) {
            this.revisions = revisions;
        }

        void add(Event event) {
            ByteString key = event.getKv().getKey();
            long revision = event.getKv().getModRevision();
            if (!revisions.contains(revision)) {
                addOther(event);
            } else if (!UndoPlan.isSame(event.getPrevKv(), event.getKv())) {
                if (writtenBetween.contains(key)) {
                    throw new IllegalStateException("nothing was changed: " + key.toStringUtf8()
                            + " was also written by something that is not reverted, before revision " + revision
                            + ". Revert one range at a time, newest first, or only revision " + revision);
                }
                changed.add(key);
                if (isPermanentDeletion(event)) {
                    deleted.add(key);
                }
            }
        }

        void addTraffic(Event event) {
            addOther(event);
            if (revisions.contains(event.getKv().getModRevision())) {
                traffic.add(event.getKv().getKey());
                hasBookkeeping |= roleOf(event) == Role.BOOKKEEPING;
            }
        }

        private void addOther(Event event) {
            KeyValue pair = event.getKv();
            if (changed.contains(pair.getKey()) || traffic.contains(pair.getKey())) {
                writtenLater.add(pair.getKey());
            }
            if (pair.getModRevision() < revisions.last() && !UndoPlan.isSame(event.getPrevKv(), pair)) {
                writtenBetween.add(pair.getKey());
            }
        }
    }

    /**
     * Separates the recipes' own writes from all others. Whether a deletion is theirs depends on its whole revision.
     */
    private static final class TrafficFilter implements Consumer<Event> {
        private final Consumer<Event> others;
        private final Consumer<Event> traffic;
        private final List<Event> deletedContent = new ArrayList<>();
        private final KeyRange range;
        private LossDetector detector;
        private long revision;

        TrafficFilter(KeyRange range, Consumer<Event> others, Consumer<Event> traffic) {
            this.range = range;
            this.detector = UndoPlan.lossDetectorFor(range);
            this.others = others;
            this.traffic = traffic;
        }

        @Override
        public void accept(Event event) {
            if (event.getKv().getModRevision() != revision) {
                endRevision();
                revision = event.getKv().getModRevision();
            }
            boolean isDeletion = event.getType() == Event.EventType.DELETE;
            detector.add(event.getKv().getKey().toStringUtf8(), isDeletion);
            Role role = roleOf(event);
            if (role == Role.CONTENT && isDeletion) {
                deletedContent.add(event.toBuilder()
                        .setPrevKv(event.getPrevKv().toBuilder().clearValue())
                        .build());
            } else {
                (role == Role.DATA ? others : traffic).accept(event);
            }
        }

        void endRevision() {
            deletedContent.forEach(detector.isLoss() ? others : traffic);
            deletedContent.clear();
            detector = UndoPlan.lossDetectorFor(range);
        }
    }

    private static Role roleOf(Event event) {
        return UndoPlan.roleOf(
                event.getType() == Event.EventType.DELETE && event.hasPrevKv() ? event.getPrevKv() : event.getKv());
    }

    static boolean isPermanentDeletion(Event event) {
        return event.getType() == Event.EventType.DELETE && event.getPrevKv().getLease() == 0;
    }

    /** Returns whether a key is now as it was at a revision; false if that revision is compacted. */
    public boolean isUnchangedSince(long revision, ByteString key) {
        KeyRange single = KeyRange.single(Bytes.fromByteString(key));
        KeyPages then = new KeyPages(cluster, single, revision);
        return then.isAvailable()
                && UndoPlan.differences(then, new KeyPages(cluster, single, present))
                        .isEmpty();
    }

    /** Returns the revision that the cluster had at a moment. */
    public long revisionAt(Moment moment) throws InterruptedException {
        if (moment instanceof Moment.Revision revision) {
            return revision.number();
        }
        try {
            return timeline.get("moment", Map.of("time", moment.toString(), "exact", "true"))
                    .getAsJsonObject("past")
                    .get("revision")
                    .getAsLong();
        } catch (ExitException noMember) {
            throw ExitException.error("only Pharos members record revision times; specify a revision instead");
        } catch (IllegalArgumentException unknown) {
            throw ExitException.error(unknown.getMessage() + ". If a backup covers that time, add --from");
        }
    }

    /** Returns the revision of a moment, or the first revision if the server does not know the moment. */
    public long revisionAtOrBefore(Moment moment) throws InterruptedException {
        try {
            return revisionAt(moment);
        } catch (ExitException unknown) {
            return 1;
        }
    }

    /** Returns a function from the revisions after this one to their times, as far as the server knows them. */
    LongFunction<Optional<Instant>> timesAfter(long revision) throws InterruptedException {
        NavigableMap<Long, Optional<Instant>> byLastRevision = new TreeMap<>();
        try {
            for (long after = revision; after < present; after = byLastRevision.lastKey()) {
                var periods = timeline.get("times", Map.of("after", Long.toString(after)))
                        .getAsJsonArray("periods");
                if (periods.isEmpty()) {
                    break;
                }
                for (JsonElement each : periods) {
                    JsonObject period = each.getAsJsonObject();
                    byLastRevision.put(
                            period.get("revision").getAsLong(),
                            Optional.ofNullable(period.get("time"))
                                    .map(time -> Instant.ofEpochMilli(time.getAsLong())));
                }
            }
        } catch (ExitException noMember) {
            // The list is useful without times, too.
        }
        return wanted ->
                Optional.ofNullable(byLastRevision.ceilingEntry(wanted)).flatMap(Map.Entry::getValue);
    }

    /** Receives one response at a time, so that a long history needs little memory. */
    private static final class Responses implements StreamListener<WatchResponse> {
        private final BlockingQueue<Supplier<WatchResponse>> received = new LinkedBlockingQueue<>();

        @Override
        public void onMessage(WatchResponse response) {
            received.add(() -> response);
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            received.add(() -> {
                throw failure.isPresent()
                        ? failure.get().rethrown()
                        : ExitException.error("the server closed the connection while sending the history; try again");
            });
        }

        /** Waits for a response. While none arrives, it asks the server whether the history is complete. */
        WatchResponse next(RequestStream<WatchRequest> stream, Duration timeout) throws InterruptedException {
            stream.request(1);
            for (long poll = 0; poll < timeout.dividedBy(POLL_INTERVAL); poll++) {
                Supplier<WatchResponse> response = received.poll(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                if (response != null) {
                    return response.get();
                }
                stream.send(WatchRequest.newBuilder()
                        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                        .build());
            }
            throw ExitException.error("the server sent no history for " + timeout.toSeconds()
                    + " seconds; try again with a longer --command-timeout");
        }
    }
}
