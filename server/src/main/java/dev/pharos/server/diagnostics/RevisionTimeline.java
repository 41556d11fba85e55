package dev.pharos.server.diagnostics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.proto.pharospb.RevisionTime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Records when this member applied each revision, because the store has no timestamps. Thread-safe.
 *
 * <p>Times are exact to a second until the timeline is full, after 18 hours of constant writes. Then older times get
 * coarser: to about half a minute after a day. It is kept in a file that is never synced: a crash or a full disk only
 * loses some timestamps.
 */
public final class RevisionTimeline {
    private static final System.Logger LOG = System.getLogger(RevisionTimeline.class.getName());
    private static final int MAX_PERIODS = 65_536;
    private static final int PERIOD_BYTES = 3 * Long.BYTES;

    /** A time is reported if it is off by less than this, or by less than a twentieth of its age. */
    private static final long TOLERANCE_MILLIS = 5_000;

    private static final long MAX_CLOCK_ERROR_MILLIS = 600_000;

    /** The revisions after the previous period, up to this one, were applied between these two times. */
    private record Period(long revision, long startMillis, long endMillis) {}

    private final Path file;
    private final int maxPeriods;

    /** Revisions increase, and times don't decrease. */
    @GuardedBy("this")
    private final List<Period> periods = new ArrayList<>();

    @GuardedBy("this")
    private long lastSampleMillis;

    @GuardedBy("this")
    private boolean isFileCurrent;

    @GuardedBy("this")
    private boolean hasReportedFailure;

    RevisionTimeline(Path file) {
        this(file, MAX_PERIODS);
    }

    RevisionTimeline(Path file, int maxPeriods) {
        this.file = file;
        this.maxPeriods = maxPeriods;
    }

    /** Reads the file, up to its first damaged period or the first that the store doesn't have. */
    synchronized void load(long currentRevision) {
        if (!Files.exists(file)) {
            return;
        }
        try (InputStream in = Files.newInputStream(file)) {
            ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(maxPeriods * PERIOD_BYTES));
            while (bytes.remaining() >= PERIOD_BYTES) {
                Period period = new Period(bytes.getLong(), bytes.getLong(), bytes.getLong());
                if (period.revision() <= lastRevision()
                        || period.revision() > currentRevision
                        || period.startMillis() < lastSampleMillis
                        || period.endMillis() < period.startMillis()) {
                    return;
                }
                periods.add(period);
                lastSampleMillis = period.endMillis();
            }
        } catch (IOException unreadable) {
            logFailureOnce(unreadable);
        }
    }

    @GuardedBy("this")
    private long lastRevision() {
        return periods.isEmpty() ? 0 : periods.get(periods.size() - 1).revision();
    }

    /** Records the current revision of the store. Blocks for a small write. */
    synchronized void sample(long revision, long nowMillis) {
        if (lastSampleMillis - nowMillis > MAX_CLOCK_ERROR_MILLIS) {
            clampFutureTimes(nowMillis);
        }
        long start = lastSampleMillis;
        lastSampleMillis = Math.max(start, nowMillis);
        if (revision <= lastRevision()) {
            return;
        }
        periods.add(new Period(revision, start, lastSampleMillis));
        if (periods.size() >= maxPeriods) {
            downsample();
        }
        save();
    }

    /** Clamps times from a clock that was ahead, which would keep later revisions from ever being compacted. */
    @GuardedBy("this")
    private void clampFutureTimes(long nowMillis) {
        periods.replaceAll(period -> new Period(
                period.revision(), Math.min(period.startMillis(), nowMillis), Math.min(period.endMillis(), nowMillis)));
        lastSampleMillis = nowMillis;
        isFileCurrent = false;
    }

    /** Merges neighbours that together span a small fraction of their age, until a quarter of the timeline is free. */
    @GuardedBy("this")
    private void downsample() {
        for (double fraction = 16.0 / maxPeriods; periods.size() > maxPeriods / 4 * 3; fraction *= 2) {
            List<Period> kept = new ArrayList<>(periods.subList(0, 1));
            for (Period next : periods.subList(1, periods.size())) {
                long start = kept.get(kept.size() - 1).startMillis();
                if (next.endMillis() - start <= fraction * (1 + lastSampleMillis - next.endMillis())) {
                    kept.set(kept.size() - 1, new Period(next.revision(), start, next.endMillis()));
                } else {
                    kept.add(next);
                }
            }
            periods.clear();
            periods.addAll(kept);
        }
        isFileCurrent = false;
    }

    @GuardedBy("this")
    private void save() {
        List<Period> unsaved = periods.subList(isFileCurrent ? periods.size() - 1 : 0, periods.size());
        ByteBuffer bytes = ByteBuffer.allocate(unsaved.size() * PERIOD_BYTES);
        unsaved.forEach(period ->
                bytes.putLong(period.revision()).putLong(period.startMillis()).putLong(period.endMillis()));
        try {
            if (!isFileCurrent && !Files.exists(file)) {
                Files.createFile(file, PlatformFiles.privateFile());
            }
            Files.write(
                    file,
                    bytes.array(),
                    isFileCurrent ? StandardOpenOption.APPEND : StandardOpenOption.TRUNCATE_EXISTING);
            isFileCurrent = true;
        } catch (IOException unwritable) {
            isFileCurrent = false;
            logFailureOnce(unwritable);
        }
    }

    @GuardedBy("this")
    private void logFailureOnce(IOException failure) {
        if (!hasReportedFailure) {
            hasReportedFailure = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot read or write " + file + ", so the times of old revisions may be missing: " + failure);
        }
    }

    /**
     * Returns when a revision of the store was applied, in milliseconds since 1970. Empty if that isn't known, for
     * example because this member was stopped at the time.
     */
    public synchronized OptionalLong timeOf(long revision, long nowMillis) {
        int index = firstPeriod(period -> period.revision() >= revision);
        Period period = index < periods.size() ? periods.get(index) : new Period(revision, lastSampleMillis, nowMillis);
        long tolerance = Math.max(TOLERANCE_MILLIS, (nowMillis - period.endMillis()) / 20);
        return period.endMillis() - period.startMillis() <= tolerance
                ? OptionalLong.of(period.endMillis())
                : OptionalLong.empty();
    }

    /** Returns the newest revision that this member is known to have had at a time; empty before its first start. */
    public synchronized OptionalLong revisionAt(long millis) {
        int later = firstPeriod(period -> period.endMillis() > millis);
        return later == 0
                ? OptionalLong.empty()
                : OptionalLong.of(periods.get(later - 1).revision());
    }

    /** Returns the newest revision that this member is known to have had some time ago; 0 if there is none. */
    public long revisionAgo(Duration age) {
        return revisionAt(System.currentTimeMillis() - age.toMillis()).orElse(0);
    }

    /** Returns the age that a revision has at least. */
    synchronized Duration ageOf(long revision, long nowMillis) {
        int index = firstPeriod(period -> period.revision() >= revision);
        return Duration.ofMillis(
                index < periods.size()
                        ? Math.max(0, nowMillis - periods.get(index).endMillis())
                        : 0);
    }

    /** Returns whether the revision at a time is known. It is unknown if this member missed changes at that time. */
    public synchronized boolean isRevisionKnownAt(long millis, long nowMillis) {
        int later = firstPeriod(period -> period.endMillis() > millis);
        return later == periods.size()
                || millis <= periods.get(later).startMillis()
                || timeOf(periods.get(later).revision(), nowMillis).isPresent();
    }

    /** Returns the times of the revisions in {@code (after, through]}, in order. The last is for {@code through}. */
    public synchronized List<RevisionTime> between(long after, long through, long nowMillis) {
        List<RevisionTime> times = new ArrayList<>();
        long revision = after;
        for (int index = firstPeriod(period -> period.revision() > after); revision < through; index++) {
            Period period = index < periods.size() ? periods.get(index) : new Period(through, nowMillis, nowMillis);
            revision = Math.min(through, period.revision());
            times.add(RevisionTime.newBuilder()
                    .setRevision(revision)
                    .setMillis(period.endMillis())
                    .setAwaySinceMillis(timeOf(revision, nowMillis).isPresent() ? 0 : period.startMillis())
                    .build());
        }
        return times;
    }

    /** Returns the index of the first period that matches, given that all later ones match, too. */
    @GuardedBy("this")
    private int firstPeriod(Predicate<Period> matches) {
        int low = 0;
        int high = periods.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (matches.test(periods.get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
