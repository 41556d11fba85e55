package dev.pharos.client.watch;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.Namespace;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Scan;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the keys of a watch at a single revision, which the results contain. Thread-safe. */
final class RangeSnapshotReader {
    private static final int MAX_READS = 32;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final AsyncKv kv;
    private final KvRpc rpc;
    private final Namespace namespace;
    private final ConcurrencyLimiter limiter = new ConcurrencyLimiter(MAX_READS);

    RangeSnapshotReader(AsyncKv kv, KvRpc rpc, Namespace namespace) {
        this.kv = kv;
        this.rpc = rpc;
        this.namespace = namespace;
    }

    /** Reads all keys page by page. Cancelling the future stops reading. */
    CompletableFuture<GetResult> read(Get request) {
        List<KeyValue> pairs = new ArrayList<>();
        return Futures.map(
                stream(request, pairs::add), all -> new GetResult(all.revision(), pairs, all.count(), false));
    }

    /** Passes all keys to a consumer. The result has only their revision and their count. */
    CompletableFuture<GetResult> stream(Get request, Consumer<KeyValue> consumer) {
        CompletableFuture<GetResult> result = new CompletableFuture<>();
        readPages(kv.scan(request), consumer, 0, result);
        return result;
    }

    private void readPages(Scan scan, Consumer<KeyValue> consumer, long count, CompletableFuture<GetResult> result) {
        whenDone(
                limiter.submit(scan::next).thenAccept(page -> {
                    if (page.isEmpty()) {
                        result.complete(new GetResult(scan.revision(), List.of(), count, false));
                    } else if (result.isDone()) {
                        scan.close();
                    } else {
                        page.forEach(consumer);
                        readPages(scan, consumer, count + page.size(), result);
                    }
                }),
                (done, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    }
                });
    }

    /** Counts the keys at a revision; 0 for the current one. */
    CompletableFuture<GetResult> count(KeyRange keys, long revision) {
        Get count = Get.range(keys).countOnly().atRevision(revision);
        return limiter.submit(() -> kv.get(count))
                .thenApply(found ->
                        new GetResult(revision == 0 ? found.revision() : revision, List.of(), found.count(), false));
    }

    /** Returns the number of keys and the key that was written last. */
    CompletableFuture<GetResult> newest(KeyRange keys) {
        Get newest = Get.range(keys)
                .keysOnly()
                .descendingBy(Get.SortField.MOD_REVISION)
                .limit(1);
        return limiter.submit(() -> kv.get(newest));
    }

    /** Returns the current epoch, confirmed by a quorum. Requires only permission to read the watched keys. */
    CompletableFuture<ClusterEpoch> clusterEpoch(KeyRange keys) {
        KeyRange range = namespace.addPrefix(keys);
        RangeRequest count = RangeRequest.newBuilder()
                .setKey(range.key().toByteString())
                .setRangeEnd(range.rangeEnd().toByteString())
                .setCountOnly(true)
                .build();
        return limiter.submit(() -> rpc.range(count, TIMEOUT))
                .thenApply(response -> ClusterEpoch.of(response.getHeader()));
    }

    /**
     * Limits the number of concurrent calls; the others wait in order of submission. This protects the servers when
     * thousands of watches start or resynchronise at the same time. Thread-safe.
     */
    static final class ConcurrencyLimiter {
        private final int max;

        @GuardedBy("this")
        private final Queue<Runnable> waiting = new ArrayDeque<>();

        @GuardedBy("this")
        private int running;

        /**
         * A thread is starting waiting calls. Without this flag, calls that complete at once would start the next ones
         * recursively.
         */
        @GuardedBy("this")
        private boolean isStarting;

        ConcurrencyLimiter(int max) {
            this.max = max;
        }

        <A> CompletableFuture<A> submit(Supplier<CompletableFuture<A>> call) {
            CompletableFuture<A> response = new CompletableFuture<>();
            synchronized (this) {
                waiting.add(() -> whenDone(call(call), (value, failure) -> {
                    release();
                    if (failure == null) {
                        response.complete(value);
                    } else {
                        response.completeExceptionally(failure);
                    }
                }));
            }
            startWaiting();
            return response;
        }

        /** An exception must not prevent later calls. */
        private static <A> CompletableFuture<A> call(Supplier<CompletableFuture<A>> call) {
            try {
                return call.get();
            } catch (RuntimeException failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        private void release() {
            synchronized (this) {
                running--;
            }
            startWaiting();
        }

        private void startWaiting() {
            synchronized (this) {
                if (isStarting) {
                    return;
                }
                isStarting = true;
            }
            for (Runnable next = next(); next != null; next = next()) {
                next.run();
            }
        }

        private synchronized @Nullable Runnable next() {
            Runnable next = running < max ? waiting.poll() : null;
            if (next == null) {
                isStarting = false;
            } else {
                running++;
            }
            return next;
        }
    }
}
