package dev.pharos.recovery.undo;

import com.google.common.base.Strings;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.RecipeKeys.Role;
import dev.pharos.kvstore.backup.UndoPlan;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a prefix, grouped as an operator would see them. A change is one revision, or a series of similar
 * revisions in quick succession, as a script that handles one key at a time produces. Keys with leases and the traffic
 * of recipes are left out, because applications change them all the time and an undo never touches them.
 *
 * <p>Only the newest and the most damaging changes are kept, so a long history needs little memory. Not thread-safe.
 */
public final class RecentChanges {
    private static final int MAX_LISTED = 20;
    private static final int MAX_CANDIDATES = 200;
    private static final int MAX_CHANGES_PER_KEY = 3;
    private static final int MAX_SHOWN_RANGES = 3;

    /** A key that is overwritten more often than this is an application's working state. */
    private static final int MAX_EDITS = 10;

    private static final int MIN_SERIES = 5;
    private static final int MAX_SERIES = 200_000;
    private static final int MAX_RANGES = 1000;
    private static final Duration MAX_PAUSE_IN_SERIES = Duration.ofSeconds(3);
    private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();
    private static final Comparator<Change> BY_AGE = Comparator.comparingLong(change -> change.revisions.last());

    /** A change of this age counts half as much as a new one when the likely mistake is chosen. */
    private static final Duration HALF_WEIGHT_AGE = Duration.ofMinutes(30);

    private final Instant now = Instant.now();
    private final Comparator<Change> bySuspicion =
            Comparator.comparingDouble(this::suspicion).thenComparing(BY_AGE);
    private final NavigableSet<Change> newest = new TreeSet<>(BY_AGE);
    private final NavigableSet<Change> worst = new TreeSet<>(bySuspicion);
    private final Map<Counts, Series> openSeries = new HashMap<>();
    private final Set<ByteString> deletedKeys = new HashSet<>();

    /** How often each key was overwritten, for a limited number of keys. */
    private final Multiset<ByteString> overwrites = HashMultiset.create();

    /** Remarks about the changes that were undone, and about those that undid them. */
    private final Map<Change, String> notes = new HashMap<>();

    private @Nullable Change unfinishedRevision;
    private long previousRevision;
    private long revisionCount;
    private long changeCount;
    private OptionalLong lastLoss = OptionalLong.empty();
    private OptionalLong compactedAt = OptionalLong.empty();

    /** The numbers of keys that a change affected. */
    private record Counts(long deleted, long overwritten, long created) {
        Counts plus(Counts other) {
            return new Counts(deleted + other.deleted, overwritten + other.overwritten, created + other.created);
        }

        long total() {
            return deleted + overwritten + created;
        }
    }

    /** Some revisions, with the time of the last one and the lowest of their keys. */
    private record Change(Revisions revisions, Optional<Instant> time, Counts counts, ByteString firstKey) {
        Change plus(Change later) {
            return new Change(
                    revisions,
                    later.time,
                    counts.plus(later.counts),
                    Collections.min(List.of(firstKey, later.firstKey), KEY_ORDER));
        }
    }

    /** Revisions with equal counts, which may come from one loop. */
    private final class Series {
        final List<Change> firstParts = new ArrayList<>();
        final Set<ByteString> keys = new HashSet<>();
        Change sum;

        Series(Change first) {
            long revision = first.revisions.first();
            sum = new Change(Revisions.of(revision, revision), first.time, first.counts, first.firstKey);
            remember(first);
        }

        private void remember(Change part) {
            keys.add(part.firstKey);
            if (firstParts.size() < MIN_SERIES) {
                firstParts.add(part);
            }
        }

        /** Without times, nothing shows that revisions belong together. */
        boolean hasEndedBefore(Change next) {
            return sum.time.isEmpty()
                    || next.time.isEmpty()
                    || Duration.between(sum.time.get(), next.time.get()).compareTo(MAX_PAUSE_IN_SERIES) > 0;
        }

        /** Bounds the memory, and the length of the command that reverts the series. */
        boolean isFull() {
            return keys.size() >= MAX_SERIES || sum.revisions.rangeCount() >= MAX_RANGES;
        }

        void add(Change next) {
            long revision = next.revisions.first();
            if (sum.revisions.last() == previousRevision) {
                sum.revisions.extendTo(revision);
            } else {
                sum.revisions.add(revision, revision);
            }
            sum = sum.plus(next);
            remember(next);
        }

        void end() {
            (firstParts.size() < MIN_SERIES ? firstParts : List.of(sum)).forEach(RecentChanges.this::keep);
        }
    }

    private RecentChanges() {}

    /** Reads the changes after a revision, or from the last compaction on if that is later. */
    public static RecentChanges read(KeyHistory history, long revision) throws InterruptedException {
        LongFunction<Optional<Instant>> times = history.timesAfter(revision);
        OptionalLong compactedAt = OptionalLong.empty();
        while (true) {
            RecentChanges recent = new RecentChanges();
            recent.compactedAt = compactedAt;
            compactedAt = history.read(compactedAt.orElse(revision), event -> recent.add(event, times), traffic -> {});
            if (compactedAt.isEmpty()) {
                recent.endRevision();
                recent.openSeries.values().forEach(Series::end);
                recent.noteUndos(history);
                return recent;
            }
        }
    }

    private void add(Event event, LongFunction<Optional<Instant>> times) {
        KeyValue pair = event.getKv();
        long revision = pair.getModRevision();
        if (unfinishedRevision != null && unfinishedRevision.revisions.first() != revision) {
            endRevision();
        }
        if ((event.hasPrevKv() ? event.getPrevKv() : pair).getLease() != 0) {
            // A range must not span this revision, because its undo would fail for this key.
            previousRevision = revision;
            return;
        }
        if (UndoPlan.isSame(event.getPrevKv(), pair)) {
            return;
        }
        if (UndoPlan.roleOf(pair) == Role.CONTENT) {
            lastLoss = OptionalLong.of(revision);
        } else if (KeyHistory.isPermanentDeletion(event)) {
            deletedKeys.add(pair.getKey());
        }
        long version = pair.getVersion();
        if (version > 1 && (overwrites.elementSet().size() < MAX_SERIES || overwrites.contains(pair.getKey()))) {
            overwrites.add(pair.getKey());
        }
        Counts counts = new Counts(version == 0 ? 1 : 0, version > 1 ? 1 : 0, version == 1 ? 1 : 0);
        Change change = new Change(Revisions.of(revision, revision), times.apply(revision), counts, pair.getKey());
        unfinishedRevision = unfinishedRevision == null ? change : unfinishedRevision.plus(change);
    }

    /** A loop handles each key once, so a repeated key is a change of its own. */
    private void endRevision() {
        Change change = unfinishedRevision;
        if (change == null) {
            return;
        }
        for (Iterator<Series> open = openSeries.values().iterator(); open.hasNext(); ) {
            Series series = open.next();
            if (series.hasEndedBefore(change) || series.isFull()) {
                series.end();
                open.remove();
            }
        }
        Series series = openSeries.get(change.counts);
        if (series == null) {
            openSeries.put(change.counts, new Series(change));
        } else if (series.keys.contains(change.firstKey)) {
            keep(change);
        } else {
            series.add(change);
        }
        previousRevision = change.revisions.first();
        revisionCount++;
        unfinishedRevision = null;
    }

    private void keep(Change change) {
        changeCount++;
        for (NavigableSet<Change> best : List.of(newest, worst)) {
            best.add(change);
            if (isRoutine(change)) {
                best.stream()
                        .filter(other -> isRoutine(other) && other.firstKey.equals(change.firstKey))
                        .sorted(BY_AGE.reversed())
                        .skip(MAX_CHANGES_PER_KEY)
                        .toList()
                        .forEach(best::remove);
            }
        }
        if (newest.size() > MAX_LISTED) {
            newest.pollFirst();
        }
        if (worst.size() > MAX_CANDIDATES) {
            worst.remove(worst.stream().filter(this::isRoutine).findFirst().orElseGet(worst::first));
        }
    }

    /** Returns whether a change deletes nothing, and begins with a key that is written all the time. */
    private boolean isRoutine(Change change) {
        return change.counts.deleted == 0 && overwrites.count(change.firstKey) > MAX_EDITS;
    }

    /** Deletions do the most damage, and new keys the least. */
    private double suspicion(Change change) {
        double age = change.time
                .map(at -> Math.max(0, Duration.between(at, now).toMinutes()))
                .orElse(0L);
        Counts counts = change.counts;
        return (4.0 * counts.deleted + 2.0 * counts.overwritten + counts.created)
                / (1 + age / HALF_WEIGHT_AGE.toMinutes());
    }

    /** Finds pairs of a change and its undo by one of their keys, so that neither is taken for the mistake. */
    private void noteUndos(KeyHistory history) {
        for (Change undo : Stream.concat(worst.descendingSet().stream().limit(MAX_LISTED), newest.stream())
                .filter(change -> change.counts.deleted == 0 && !isRoutine(change))
                .toList()) {
            worst.stream()
                    .filter(change -> change.revisions.last() < undo.revisions.first()
                            && change.firstKey.equals(undo.firstKey)
                            && change.counts.total() == undo.counts.total())
                    .max(BY_AGE)
                    .filter(change -> history.isUnchangedSince(change.revisions.first() - 1, change.firstKey))
                    .ifPresent(change -> {
                        notes.put(change, "probably undone");
                        notes.put(undo, "probably an undo");
                    });
        }
    }

    /** Returns the number of revisions that changed keys without leases. */
    public long revisionCount() {
        return revisionCount;
    }

    /** Returns the keys without leases that were deleted. */
    public Set<ByteString> deletedKeys() {
        return deletedKeys;
    }

    /** Returns the last revision that destroyed items of queues, messages or counters. */
    public OptionalLong lastLoss() {
        return lastLoss;
    }

    /** Returns whether the first of the listed changes is neither routine, nor an undo, nor already undone. */
    public boolean hasLikelyMistake() {
        return revisionCount > 0 && noteOn(listed().get(0)).isEmpty();
    }

    /** Returns whether some revisions are an undo, or have been undone, as far as that can be recognized. */
    public boolean isUndo(Revisions revisions) {
        return notes.keySet().stream().anyMatch(change -> change.revisions.contains(revisions.first()));
    }

    /** Returns the revision at which the list begins, if earlier changes are missing because of a compaction. */
    public OptionalLong compactedAt() {
        return compactedAt;
    }

    /** Returns the change that did the most damage, weighted by its age. There must be one. */
    public Revisions likelyMistake() {
        return listed().get(0).revisions;
    }

    /** Returns the likely mistake, and then the largest deletions and the newest of the other changes, by their age. */
    private List<Change> listed() {
        List<Change> ranked = worst.stream()
                .sorted(Comparator.comparing((Change change) -> !isRoutine(change))
                        .thenComparing(change -> !notes.containsKey(change))
                        .thenComparing(bySuspicion)
                        .reversed())
                .toList();
        Stream<Change> deletions = worst.stream()
                .filter(change -> change.counts.deleted > 0)
                .sorted(Comparator.comparingLong((Change change) -> change.counts.deleted)
                        .thenComparing(BY_AGE)
                        .reversed())
                .limit(MAX_LISTED / 2);
        Stream<Change> others = Stream.concat(deletions, newest.descendingSet().stream())
                .filter(change -> !change.equals(ranked.get(0)))
                .distinct()
                .limit(MAX_LISTED - 1)
                .sorted(BY_AGE.reversed());
        return Stream.concat(ranked.stream().limit(1), others).toList();
    }

    private String noteOn(Change change) {
        return notes.getOrDefault(
                change, isRoutine(change) ? "written " + overwrites.count(change.firstKey) + " times" : "");
    }

    public String text() {
        DateTimeFormatter format =
                DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());
        AlignedColumns table = AlignedColumns.withHead("REVISION", "TIME", "DELETED", "OVERWRITTEN", "CREATED", "KEYS");
        for (Change change : listed()) {
            Counts counts = change.counts;
            table.row(
                    change.revisions.rangeCount() > MAX_SHOWN_RANGES
                            ? "some of " + change.revisions.first() + ".." + change.revisions.last()
                            : change.revisions.toString(),
                    change.time.map(format::format).orElse(""),
                    Long.toString(counts.deleted),
                    Long.toString(counts.overwritten),
                    Long.toString(counts.created),
                    change.firstKey.toStringUtf8()
                            + (counts.total() > 1 ? " and " + (counts.total() - 1) + " more" : "")
                            + (noteOn(change).isEmpty() ? "" : " (" + noteOn(change) + ")"));
        }
        long omitted = changeCount - listed().size();
        return table
                + (omitted > 0 ? omitted + " other changes are not shown. A longer prefix narrows the list.\n" : "");
    }

    public JsonObject json() {
        JsonArray rows = new JsonArray();
        for (Change change : listed()) {
            JsonObject row = new JsonObject();
            row.addProperty("revision", change.revisions.toString());
            change.time.ifPresent(time -> row.addProperty("time", time.toString()));
            row.addProperty("deleted", change.counts.deleted);
            row.addProperty("overwritten", change.counts.overwritten);
            row.addProperty("created", change.counts.created);
            row.addProperty("firstKey", change.firstKey.toStringUtf8());
            row.addProperty("note", Strings.emptyToNull(noteOn(change)));
            rows.add(row);
        }
        JsonObject json = new JsonObject();
        json.add("changes", rows);
        json.addProperty("omitted", changeCount - rows.size());
        return json;
    }
}
