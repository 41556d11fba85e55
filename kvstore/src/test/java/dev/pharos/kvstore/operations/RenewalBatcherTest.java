package dev.pharos.kvstore.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.operations.LeaseOperations.RenewalBatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class RenewalBatcherTest {

    private final List<List<Long>> batches = new CopyOnWriteArrayList<>();

    @Test
    void the_first_renewal_leaves_at_once_and_many_share_their_requests() {
        RenewalBatcher batcher = new RenewalBatcher(ids -> {
            batches.add(ids);
            return CompletableFuture.completedFuture(ids.stream().map(id -> -id).toList());
        });

        assertThat(batcher.renew(1).toCompletableFuture()).isCompletedWithValue(-1L);
        Map<Long, CompletionStage<Long>> ttls = new HashMap<>();
        for (long id = 2; id < 10_000; id++) {
            ttls.put(id, batcher.renew(id));
        }

        ttls.forEach((id, ttl) -> assertThat(ttl.toCompletableFuture().join()).isEqualTo(-id));
        assertThat(batches).hasSizeLessThan(1000).allMatch(batch -> batch.size() <= 4096);
    }

    @Test
    void a_failed_request_fails_its_renewals_and_no_later_ones() {
        RenewalBatcher batcher = new RenewalBatcher(ids -> ids.contains(1L)
                ? CompletableFuture.failedFuture(new IllegalStateException())
                : CompletableFuture.completedFuture(ids));

        assertThat(batcher.renew(1).toCompletableFuture()).isCompletedExceptionally();
        assertThat(batcher.renew(2).toCompletableFuture().join()).isEqualTo(2);
    }
}
