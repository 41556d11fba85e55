package dev.pharos.agent.front;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.client.internal.program.HttpService.Reply;
import dev.pharos.client.internal.program.HttpService.Request;
import dev.pharos.wire.internal.budget.FairExecutor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;

/** Renders and compresses an answer once for all who ask the same. Thread-safe. */
public final class AnswerCache {
    private static final int MIN_COMPRESSED_BYTES = 1400;

    /** An estimate for the question and the entry, since most answers are smaller than that. */
    private static final int ENTRY_BYTES = 8 << 10;

    private static final int MAX_WAITING = 50_000;

    private final FairExecutor renderer;
    private final Cache<Key, Answer> answers = Caffeine.newBuilder()
            .maximumWeight(Runtime.getRuntime().maxMemory() / 8)
            .<Key, Answer>weigher((key, answer) -> ENTRY_BYTES + answer.bytes())
            .expireAfterAccess(Duration.ofMinutes(15))
            .executor(Runnable::run)
            .build();

    private record Key(Object question, boolean isCompressed) {}

    private record Answer(long version, CompletableFuture<Reply> reply, int bytes) {}

    AnswerCache(Executor thread) {
        this.renderer = new FairExecutor(thread, MAX_WAITING);
    }

    /**
     * Returns an answer. The future may complete on another thread.
     *
     * @param question a value with all that the answer depends on, apart from the version of the data
     * @param render runs on another thread, so it may only use immutable values
     */
    public CompletableFuture<Reply> get(Request request, Object question, long version, Supplier<Reply> render) {
        Key key = new Key(question, request.header("Accept-Encoding").contains("gzip"));
        Answer known = answers.getIfPresent(key);
        if (known != null && known.version() == version) {
            return known.reply();
        }
        CompletableFuture<Reply> reply = CompletableFuture.supplyAsync(
                () -> key.isCompressed() ? compress(render.get()) : render.get(), renderer.of(request.client()));
        Answer waiting = new Answer(version, reply, 0);
        answers.put(key, waiting);
        Future<?> unused = reply.thenAccept(done -> answers.asMap()
                .replace(key, waiting, new Answer(version, reply, done.body().remaining())));
        return reply;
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
