package dev.pharos.agent.compat;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;

/** Renders and compresses a response once for all identical requests. Thread-safe. */
public final class ResponseCache {
    private static final int MIN_COMPRESSED_BYTES = 1400;

    /** The estimated overhead of a query and its cache entry, which is larger than most responses. */
    private static final int ENTRY_BYTES = 8 << 10;

    private static final int MAX_WAITING = 50_000;

    private final FairExecutor renderer;
    private final FairBudget waitingMemory;
    private final Cache<Key, Entry> responses = Caffeine.newBuilder()
            .maximumWeight(AgentMemoryPlan.RESPONSE_CACHE_BYTES)
            .<Key, Entry>weigher((key, entry) -> ENTRY_BYTES + entry.bytes())
            .expireAfterAccess(Duration.ofMinutes(15))
            .executor(Runnable::run)
            .build();

    /**
     * A request for a cached response.
     *
     * @param identity a value that contains everything that the response depends on, apart from the version of the data
     * @param heldBytes how much data stays in memory only until the response is rendered
     */
    public record Query(Request request, User user, Object identity, long heldBytes) {}

    private record Key(Object query, boolean isCompressed) {}

    private record Entry(long version, CompletableFuture<Reply> reply, int bytes) {}

    ResponseCache(Executor thread, AgentMemoryPlan memory) {
        this.waitingMemory = memory.waitingResponses();
        memory.measure("answer-cache", responses);
        this.renderer = new FairExecutor(thread, MAX_WAITING);
    }

    /**
     * Returns a response. The future may complete on another thread.
     *
     * @param render runs on another thread, so it may only use immutable values
     */
    public CompletableFuture<Reply> get(Query query, long version, Supplier<Reply> render) {
        boolean acceptsGzip = query.request().header("Accept-Encoding").contains("gzip");
        Key key = new Key(query.identity(), acceptsGzip);
        Entry known = responses.getIfPresent(key);
        if (known != null && known.version() == version) {
            return known.reply();
        }
        Tenant tenant = query.user().tenant(query.request());
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        Account held = hold(tenant, query.heldBytes());
        Entry waiting = new Entry(version, reply, 0);
        responses.put(key, waiting);
        whenDone(reply, (done, failure) -> {
            held.close();
            int bytes = done == null ? 0 : done.body().remaining();
            responses.asMap().replace(key, waiting, new Entry(version, reply, bytes));
        });
        try {
            return reply.completeAsync(
                    () -> key.isCompressed() ? compress(render.get()) : render.get(), renderer.of(tenant));
        } catch (RejectedExecutionException busy) {
            responses.invalidate(key);
            reply.completeExceptionally(busy);
            return reply;
        }
    }

    private Account hold(Tenant tenant, long bytes) {
        Account account = waitingMemory.open(tenant);
        if (bytes > 0 && !account.tryCharge(bytes)) {
            throw new HttpStatusException(
                    429, "too many large responses are pending for the " + tenant + "; retry later");
        }
        return account;
    }

    private static Reply compress(Reply plain) {
        if (plain.body().remaining() < MIN_COMPRESSED_BYTES) {
            return plain;
        }
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            java.nio.channels.Channels.newChannel(out).write(plain.body().duplicate());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return new Reply(plain.status(), plain.headers(), ByteBuffer.wrap(packed.toByteArray()))
                .with(Map.of("Content-Encoding", "gzip"));
    }
}
