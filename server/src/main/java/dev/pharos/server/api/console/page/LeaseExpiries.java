package dev.pharos.server.api.console.page;

import com.github.benmanes.caffeine.cache.AsyncLoadingCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.text.JsonBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Finds out when leases expire. Only the leader has this information, so its responses are cached briefly for all
 * pages, and the number of pending requests is limited. Thread-safe.
 */
public final class LeaseExpiries {
    private static final Duration MAX_AGE = Duration.ofSeconds(1);
    private static final long WAIT_MILLIS = 300;
    private static final int MAX_PENDING_REQUESTS = 200;

    private final MemberContext member;
    private final LeaseOperations leases;
    private final Semaphore requestPermits = new Semaphore(MAX_PENDING_REQUESTS);
    private final AsyncLoadingCache<Long, OptionalLong> expiries;

    public LeaseExpiries(MemberContext member, LeaseOperations leases) {
        this.member = member;
        this.leases = leases;
        this.expiries = Caffeine.newBuilder()
                .expireAfterWrite(MAX_AGE)
                .maximumSize(10L * MAX_PENDING_REQUESTS)
                .executor(Runnable::run)
                .buildAsync((id, executor) -> requestExpiry(id));
    }

    private CompletableFuture<OptionalLong> requestExpiry(long id) {
        if (member.status().leader() == 0 || !requestPermits.tryAcquire()) {
            return CompletableFuture.completedFuture(OptionalLong.empty());
        }
        return leases.timeToLive(id)
                .handle((response, failure) -> {
                    requestPermits.release();
                    return failure != null || response.getTTL() == LeaseOperations.NO_SUCH_LEASE
                            ? OptionalLong.empty()
                            : OptionalLong.of(
                                    System.currentTimeMillis() + TimeUnit.SECONDS.toMillis(response.getTTL()));
                })
                .toCompletableFuture();
    }

    /** Adds the field {@code expires} to the JSON of each lease for which the leader responds in time. */
    void addTo(List<Map.Entry<Long, JsonBuilder>> leasesWithJson) throws InterruptedException {
        List<CompletableFuture<OptionalLong>> responses = leasesWithJson.stream()
                .limit(MAX_PENDING_REQUESTS)
                .map(lease -> expiries.get(lease.getKey()))
                .toList();
        try {
            CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                    .get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException incomplete) {
            // The page omits the missing expiry times.
        }
        for (int i = 0; i < responses.size(); i++) {
            leasesWithJson.get(i).getValue().with("expires", responses.get(i).getNow(OptionalLong.empty()));
        }
    }

    /** Returns a lease id as {@code etcdctl} accepts it. */
    static String text(long id) {
        return Long.toString(id, 16);
    }
}
