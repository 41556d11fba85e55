package dev.pharos.client.lease;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.lease.RenewalQueue.RenewalRequest;
import dev.pharos.client.lease.RenewalQueue.RenewalResult;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each lease is renewed or checked, with one timer for all leases.
 *
 * <pre>
 *   waiting --renewal is due--&gt; renewal queued --response--&gt; waiting
 *                                 |  ^
 *                                 +--+ every sixth of the TTL: uncertain, lost, server unresponsive?
 * </pre>
 *
 * Owner: the event loop.
 */
final class RenewalScheduler {
    /**
     * The shortest time between two checks, so that thousands of leases share them. It equals the margin of the
     * shortest TTL that servers grant, 2 s, so that a loss is reported before the servers expire the lease.
     */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Renewals are sent together at multiples of this time: waking the thread costs as much as a hundred renewals. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final SerialScheduler scheduler;
    private final RenewalQueue renewalQueue;
    private final ClientMetrics metrics;
    private final Map<KeepAliveLease, ScheduledLease> scheduledLeases = new HashMap<>();
    private final NavigableSet<ScheduledLease> byTime = new TreeSet<>(ScheduledLease.BY_TIME);
    private long wakeAt = Long.MAX_VALUE;
    private long lastSequence;

    RenewalScheduler(SerialScheduler scheduler, RenewalQueue renewalQueue, ClientMetrics metrics) {
        this.scheduler = scheduler;
        this.renewalQueue = renewalQueue;
        this.metrics = metrics;
    }

    /** A lease and the time of its next check. */
    private static final class ScheduledLease {
        static final Comparator<ScheduledLease> BY_TIME = Comparator.comparingLong((ScheduledLease entry) -> entry.when)
                .thenComparingLong(entry -> entry.sequence);

        private final KeepAliveLease lease;
        private final long sequence;

        /** Must not change while the object is in the sorted set. */
        private long when;

        private @Nullable RenewalRequest pendingRenewal;

        ScheduledLease(KeepAliveLease lease, long sequence) {
            this.lease = lease;
            this.sequence = sequence;
        }
    }

    void add(KeepAliveLease lease) {
        ScheduledLease entry = new ScheduledLease(lease, ++lastSequence);
        scheduledLeases.put(lease, entry);
        scheduleRenewal(entry);
    }

    void remove(KeepAliveLease lease) {
        ScheduledLease entry = scheduledLeases.remove(lease);
        if (entry != null) {
            byTime.remove(entry);
            RenewalRequest pending = entry.pendingRenewal;
            entry.pendingRenewal = null;
            if (pending != null) {
                renewalQueue.cancel(pending);
            }
        }
    }

    List<KeepAliveLease> leases() {
        return List.copyOf(scheduledLeases.keySet());
    }

    private void scheduleRenewal(ScheduledLease entry) {
        LeaseValidity validity = entry.lease.refresh(scheduler.now());
        if (validity.isExpired()) {
            remove(entry.lease);
        } else {
            long when = validity.nextRenewal(entry.lease.id());
            schedule(entry, when + TICK_NANOS - when % TICK_NANOS);
        }
    }

    private void schedule(ScheduledLease entry, long when) {
        byTime.remove(entry);
        entry.when = when;
        byTime.add(entry);
        scheduleTimer();
    }

    private void scheduleTimer() {
        if (byTime.isEmpty()) {
            return;
        }
        long at = Math.max(byTime.first().when, scheduler.now() + MIN_INTERVAL_NANOS);
        if (at < wakeAt) {
            wakeAt = at;
            detach(scheduler.schedule(at, () -> {
                if (wakeAt == at) {
                    wakeAt = Long.MAX_VALUE;
                    runDue();
                }
            }));
        }
    }

    private void runDue() {
        long now = scheduler.now();
        while (!byTime.isEmpty() && byTime.first().when <= now) {
            check(byTime.first(), now);
        }
        scheduleTimer();
    }

    private void check(ScheduledLease entry, long now) {
        LeaseValidity validity = entry.lease.refresh(now);
        if (validity.isExpired()) {
            remove(entry.lease);
            return;
        }
        RenewalRequest pending = entry.pendingRenewal;
        if (pending == null) {
            renew(entry, validity);
        } else {
            renewalQueue.checkOverdue(pending, validity.responseTimeout());
        }
        schedule(entry, validity.nextCheck(now));
    }

    private void renew(ScheduledLease entry, LeaseValidity validity) {
        CompletableFuture<RenewalResult> response = new CompletableFuture<>();
        RenewalRequest pending = renewalQueue.enqueue(entry.lease.id(), validity.expiresAt(), response);
        entry.pendingRenewal = pending;
        whenDone(response, (result, failure) -> {
            if (entry.pendingRenewal == pending) {
                entry.pendingRenewal = null;
                applyResult(entry.lease, result);
                scheduleRenewal(entry);
            }
        });
    }

    /** @param result null if the renewal was rejected */
    private void applyResult(KeepAliveLease lease, @Nullable RenewalResult result) {
        if (result == null) {
            lease.markLost(LeaseLossReason.RENEWAL_REJECTED);
        } else if (result.isAlive()
                && result.validity().ttlNanos() != lease.ttl().toNanos()) {
            lease.markLost(LeaseLossReason.REPLACED);
        } else if (result.isAlive()) {
            lease.extend(result.validity());
            metrics.add(ClientMeter.RENEWALS, 1);
        } else {
            lease.markLost(LeaseLossReason.EXPIRED_OR_REVOKED);
        }
    }
}
