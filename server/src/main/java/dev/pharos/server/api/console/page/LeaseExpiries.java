package dev.pharos.server.api.console.page;

import com.github.benmanes.caffeine.cache.AsyncLoadingCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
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
 * Finds out when leases expire. Only the leader knows that, so the answers are shared by all pages for a moment, and
 * the number of open questions is limited. Thread-safe.
 */
public final class LeaseExpiries {
    private static final Duration MAX_AGE = Duration.ofSeconds(1);
    private static final long WAIT_MILLIS = 300;
    private static final int MAX_OPEN_QUESTIONS = 200;

    private final MemberContext member;
    private final LeaseOperations leases;
    private final Semaphore questions = new Semaphore(MAX_OPEN_QUESTIONS);
    private final AsyncLoadingCache<Long, OptionalLong> expiries;

    public LeaseExpiries(MemberContext member, LeaseOperations leases) {
        this.member = member;
        this.leases = leases;
        this.expiries = Caffeine.newBuilder()
                .expireAfterWrite(MAX_AGE)
                .maximumSize(10L * MAX_OPEN_QUESTIONS)
                .executor(Runnable::run)
                .buildAsync((id, executor) -> ask(id));
    }

    private CompletableFuture<OptionalLong> ask(long id) {
        if (member.status().leader() == 0 || !questions.tryAcquire()) {
            return CompletableFuture.completedFuture(OptionalLong.empty());
        }
        return leases.timeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                .handle((answer, failure) -> {
                    questions.release();
                    return failure != null || answer.getTTL() == LeaseOperations.NO_SUCH_LEASE
                            ? OptionalLong.empty()
                            : OptionalLong.of(System.currentTimeMillis() + TimeUnit.SECONDS.toMillis(answer.getTTL()));
                })
                .toCompletableFuture();
    }

    /** Adds the field {@code expires} to the JSON of each lease for which the leader answers in time. */
    void addTo(List<Map.Entry<Long, JsonBuilder>> leasesWithJson) throws InterruptedException {
        List<CompletableFuture<OptionalLong>> answers = leasesWithJson.stream()
                .limit(MAX_OPEN_QUESTIONS)
                .map(lease -> expiries.get(lease.getKey()))
                .toList();
        try {
            CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException incomplete) {
            // The page does without the missing answers.
        }
        for (int i = 0; i < answers.size(); i++) {
            leasesWithJson.get(i).getValue().with("expires", answers.get(i).getNow(OptionalLong.empty()));
        }
    }

    /** Returns a lease id as {@code etcdctl} accepts it. */
    static String text(long id) {
        return Long.toString(id, 16);
    }
}
