package dev.pharos.agent.sites;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteLink.Confirmation;
import dev.pharos.formats.registry.SiteLink.Report;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells the clients of this site how current a copy is. It renews the leases of two marker keys after each
 * confirmation, and only then. The markers therefore expire if the link or its agent stops, without a common clock, and
 * a working link writes only its report, once a minute. Not thread-safe.
 */
final class LinkReporter {
    private static final System.Logger LOG = System.getLogger(LinkReporter.class.getName());
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int CONFIRMATIONS_PER_TTL = 5;
    private static final int MAX_PROBLEM_CHARS = 1000;

    private final Client target;
    private final LinkOptions options;
    private final Compare isLeader;
    private final String urls;
    private final Duration freshTime;

    /** Empty until it has been read from the last report. */
    private Optional<Confirmation> confirmation = Optional.empty();

    private @Nullable Report written;
    private long writtenAtNanos;
    private boolean hasSucceeded;

    /** Whether the reported problem is transient. */
    private boolean isTransient;

    LinkReporter(LinkSource source, Compare isLeader) {
        this.target = source.target();
        this.options = source.options();
        this.isLeader = isLeader;
        this.urls = String.join(",", source.urls());
        this.freshTime = Collections.min(List.of(SiteLink.FRESH_TIME, options.maxStale()));
    }

    /** Returns how often the source should confirm the copy. */
    Duration interval() {
        return freshTime.dividedBy(CONFIRMATIONS_PER_TTL);
    }

    /** Returns whether the copy has been confirmed since the last call. */
    boolean takeSuccess() {
        boolean was = hasSucceeded;
        hasSucceeded = false;
        return was;
    }

    private boolean isWorking() {
        return written != null && written.problem().isEmpty();
    }

    /** Returns whether callers ignore the copy. */
    boolean isDropped() {
        return options.isRegistry()
                && target.kv().get(options.site().usableKey(options.prefix())).isEmpty();
    }

    void onConfirmed(SourceFeed.Confirmed confirmed, String skipped) {
        Duration lag = Duration.ofNanos(System.nanoTime() - confirmed.askedAtNanos());
        confirmation = Optional.of(new Confirmation(Instant.now().minus(lag), confirmed.revision(), lag));
        List<Operation> writes = new ArrayList<>();
        if (lag.compareTo(freshTime) < 0) {
            renew(options.site().freshKey(options.prefix()), freshTime).ifPresent(writes::add);
        }
        if (options.isRegistry() && lag.compareTo(options.maxStale()) < 0) {
            renew(options.site().usableKey(options.prefix()), options.maxStale())
                    .ifPresent(writes::add);
        }
        boolean wasWorking = isWorking();
        boolean startsOrEndsSkipping =
                skipped.isEmpty() != (written == null || written.skipped().isEmpty());
        if (startsOrEndsSkipping && !skipped.isEmpty()) {
            LOG.log(System.Logger.Level.WARNING, "{0} skips some keys: {1}", options, skipped);
        }
        if (!wasWorking || !writes.isEmpty() || startsOrEndsSkipping || isReportOld()) {
            write("", skipped, writes);
        }
        if (!wasWorking) {
            LOG.log(System.Logger.Level.INFO, "{0} is up to date", options);
        }
        hasSucceeded = true;
    }

    /** Reuses the lease of an earlier agent. Returns the put of a marker that needs a new lease. */
    private Optional<Operation> renew(String key, Duration ttl) {
        String seconds = Long.toString(ttl.toSeconds());
        Optional<KeyValue> marker =
                target.kv().get(key).filter(pair -> pair.value().toUtf8().equals(seconds) && pair.lease() != 0);
        try {
            if (marker.isPresent()
                    && !target.leases().renew(marker.get().lease()).isZero()) {
                return Optional.empty();
            }
        } catch (CallFailedException failure) {
            // The earlier agent may belong to another application, which then owns the lease.
            if (!failure.is(EtcdError.LEASE_NOT_FOUND) && !failure.is(EtcdError.PERMISSION_DENIED)) {
                throw failure;
            }
        }
        return Optional.of(Put.of(key, seconds).withLease(target.leases().grant(Duration.ofSeconds(ttl.toSeconds()))));
    }

    /** The message varies between attempts, so the same kind of failure is reported at most once a minute. */
    void onFailure(String problem, boolean isNowTransient) {
        String text = problem.substring(0, Math.min(problem.length(), MAX_PROBLEM_CHARS));
        if (written == null
                || isWorking()
                || isNowTransient != isTransient
                || (!text.equals(written.problem()) && (!isNowTransient || isReportOld()))) {
            isTransient = isNowTransient;
            LOG.log(System.Logger.Level.WARNING, "{0} failed, retrying: {1}", options, text);
            if (confirmation.isEmpty()) {
                confirmation = target.kv()
                        .get(reportKey())
                        .flatMap(pair -> Report.decode(pair.value()).confirmation());
            }
            write(text, readSkipped(), List.of());
        }
    }

    /** Returns what the last report of any agent says about keys that were left out. */
    String readSkipped() {
        return target.kv()
                .get(reportKey())
                .map(pair -> Report.decode(pair.value()).skipped())
                .orElse("");
    }

    private boolean isReportOld() {
        return System.nanoTime() - writtenAtNanos > REPORT_INTERVAL_NANOS;
    }

    private String reportKey() {
        return options.site().reportKey(options.prefix());
    }

    private void write(String problem, String skipped, List<Operation> markers) {
        Duration maxStale = options.isRegistry() ? options.maxStale() : Duration.ZERO;
        Report report = new Report(options.agent(), urls, maxStale, confirmation, problem, skipped);
        target.kv()
                .commit(Txn.when(isLeader)
                        .then(Put.of(reportKey(), report.encode()))
                        .then(markers.toArray(Operation[]::new)));
        written = report;
        writtenAtNanos = System.nanoTime();
    }
}
