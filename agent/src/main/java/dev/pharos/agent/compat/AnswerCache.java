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

/** Renders and compresses an answer once for all who ask the same. Thread-safe. */
public final class AnswerCache {
    private static final int MIN_COMPRESSED_BYTES = 1400;

    /** An estimate for the question and the entry, since most answers are smaller than that. */
    private static final int ENTRY_BYTES = 8 << 10;

    private static final int MAX_WAITING = 50_000;

    private final FairExecutor renderer;
    private final FairBudget waitingMemory;
    private final Cache<Key, Answer> answers = Caffeine.newBuilder()
            .maximumWeight(AgentMemoryPlan.ANSWER_CACHE_BYTES)
            .<Key, Answer>weigher((key, answer) -> ENTRY_BYTES + answer.bytes())
            .expireAfterAccess(Duration.ofMinutes(15))
            .executor(Runnable::run)
            .build();

    /**
     * What is asked.
     *
     * @param identity a value with all that the answer depends on, apart from the version of the data
     * @param heldBytes how much data stays in memory only until the answer is rendered
     */
    public record Question(Request request, User user, Object identity, long heldBytes) {}

    private record Key(Object question, boolean isCompressed) {}

    private record Answer(long version, CompletableFuture<Reply> reply, int bytes) {}

    AnswerCache(Executor thread, AgentMemoryPlan memory) {
        this.waitingMemory = memory.waitingAnswers();
        memory.measure("answer-cache", answers);
        this.renderer = new FairExecutor(thread, MAX_WAITING);
    }

    /**
     * Returns an answer. The future may complete on another thread.
     *
     * @param render runs on another thread, so it may only use immutable values
     */
    public CompletableFuture<Reply> get(Question question, long version, Supplier<Reply> render) {
        boolean acceptsGzip = question.request().header("Accept-Encoding").contains("gzip");
        Key key = new Key(question.identity(), acceptsGzip);
        Answer known = answers.getIfPresent(key);
        if (known != null && known.version() == version) {
            return known.reply();
        }
        Tenant tenant = question.user().tenant(question.request());
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        Account held = hold(tenant, question.heldBytes());
        Answer waiting = new Answer(version, reply, 0);
        answers.put(key, waiting);
        whenDone(reply, (done, failure) -> {
            held.close();
            int bytes = done == null ? 0 : done.body().remaining();
            answers.asMap().replace(key, waiting, new Answer(version, reply, bytes));
        });
        try {
            return reply.completeAsync(
                    () -> key.isCompressed() ? compress(render.get()) : render.get(), renderer.of(tenant));
        } catch (RejectedExecutionException busy) {
            answers.invalidate(key);
            reply.completeExceptionally(busy);
            return reply;
        }
    }

    private Account hold(Tenant tenant, long bytes) {
        Account account = waitingMemory.open(tenant);
        if (bytes > 0 && !account.tryCharge(bytes)) {
            throw new HttpStatusException(429, "too many large answers are waiting for the " + tenant + "; try again");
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
