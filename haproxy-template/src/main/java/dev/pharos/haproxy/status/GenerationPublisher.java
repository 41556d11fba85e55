package dev.pharos.haproxy.status;

import static dev.pharos.runtime.text.JsonBuilder.object;
import static dev.pharos.wire.internal.DetachedFutures.detach;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.haproxy.files.GenerationStore;
import dev.pharos.haproxy.files.GenerationStore.Generation;
import dev.pharos.haproxy.files.StateDirectory;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the generations and the status to the registry, where the web console shows them, and carries out the
 * rollbacks that it asks for. All keys are deleted with the session of this process:
 *
 * <pre>
 *   pharos.haproxy/PREFIX/NAME/status          JSON: the current problem, conflicts, the pin, the list of generations
 *   pharos.haproxy/PREFIX/NAME/generations/7   JSON with the text of each file by its path, in gzip
 *   pharos.haproxy/PREFIX/NAME/request         "rollback 7" or "resume"; from others, deleted when it is done
 * </pre>
 *
 * <p>They are outside the registry's prefix, which every service may read and write.
 *
 * <p>Owned by the thread of the sync loop. Requests are handled on a callback thread of the client.
 */
public final class GenerationPublisher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(GenerationPublisher.class.getName());
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Pattern ROLLBACK = Pattern.compile("rollback (\\d{1,18})");
    private static final int MAX_GENERATIONS = 20;
    private static final int MAX_CONFLICTS = 50;
    private static final int MAX_TEXT_CHARS = 2000;

    /** Below the servers' default limit for a request. */
    private static final int MAX_VALUE_BYTES = 1 << 20;

    private final String prefix;
    private final StateDirectory state;
    private final Runnable onChange;
    private final Session session;
    private final PrefixCache requests;
    private final NavigableMap<Long, Published> published = new TreeMap<>();
    private volatile @Nullable PersistentKey statusKey;
    private String status = "";

    /** @param key empty if the files are too large */
    private record Published(JsonObject summary, Optional<PersistentKey> key) {}

    /**
     * Starts to wait for requests. Doesn't wait for the registry.
     *
     * @param onChange called after a request has pinned or unpinned a generation, or the rejection has changed
     */
    public GenerationPublisher(
            Client client, String registryPrefix, String name, StateDirectory state, Runnable onChange) {
        this.prefix = "pharos.haproxy/" + registryPrefix + "/" + name + "/";
        this.state = state;
        this.onChange = onChange;
        this.session = Session.openRecovering(client, TTL);
        this.requests = PrefixCache.open(client, prefix + "request");
        requests.addListener(update -> update.changes().stream()
                .flatMap(change -> change.after().stream())
                .forEach(request -> {
                    execute(request);
                    onChange.run();
                }));
    }

    private void execute(KeyValue request) {
        String text = request.value().toUtf8().strip();
        Matcher rollback = ROLLBACK.matcher(text);
        try {
            if (text.equals("resume")) {
                state.unpin();
            } else if (rollback.matches()
                    && state.generationStore().numbers().contains(Long.valueOf(rollback.group(1)))) {
                state.pin(Long.parseLong(rollback.group(1)));
            } else {
                throw new IOException("expected 'resume', or 'rollback' with the number of a stored generation");
            }
            LOG.log(System.Logger.Level.INFO, "executing the request from the registry: {0}", text);
        } catch (IOException rejected) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "ignored the request \"{0}\" from the registry: {1}",
                    shorten(text),
                    rejected.getMessage());
        }
        // If this fails, the key stays until it is overwritten or its lease ends.
        Txn delete = Txn.when(Compare.unchanged(request)).then(Delete.key(request.key()));
        detach(session.client().kv().async().commit(delete));
    }

    /** Publishes what has changed. The writes happen in the background. */
    public void publish(StatusReport report) {
        GenerationStore store = state.generationStore();
        List<Long> kept = store.numbers().stream().limit(MAX_GENERATIONS).toList();
        for (long number : kept) {
            if (!published.containsKey(number)) {
                store.find(number).ifPresent(generation -> published.put(number, publish(generation)));
            }
        }
        List<Published> dropped = new ArrayList<>();
        for (long number : List.copyOf(published.keySet())) {
            if (!kept.contains(number)) {
                dropped.add(published.remove(number));
            }
        }
        publishStatus(report);
        // Closing waits for the registry, which must not delay the proxy.
        dropped.forEach(old -> old.key()
                .ifPresent(key -> InternalClients.dispatcher(session.client())
                        .serialExecutor()
                        .execute(key::close)));
    }

    /** Returns why the registry rejects what this publishes. Thread-safe. */
    public Optional<String> rejection() {
        return requests.rejection().or(() -> Optional.ofNullable(statusKey).flatMap(PersistentKey::rejection));
    }

    private Published publish(Generation generation) {
        JsonObject summary = object("number", generation.number())
                .with("time", generation.at().toString())
                .with("revision", generation.revision())
                .with("how", shorten(generation.story()))
                .build();
        Bytes key = Bytes.fromUtf8(prefix + "generations/" + generation.number());
        return new Published(
                summary,
                Optional.of(compress(generation.files()))
                        .filter(files -> files.length() <= MAX_VALUE_BYTES)
                        .map(files -> PersistentKey.start(session, key, files)));
    }

    private static Bytes compress(List<TextFile> files) {
        JsonObject texts = new JsonObject();
        files.forEach(file -> texts.addProperty(file.path().toString(), file.text()));
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(texts.toString().getBytes(UTF_8));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Bytes.wrapUnsafe(compressed.toByteArray());
    }

    private void publishStatus(StatusReport report) {
        List<String> conflicts = report.state().conflicts().entrySet().stream()
                .limit(MAX_CONFLICTS)
                .map(conflict -> conflict.getKey() + ": " + conflict.getValue())
                .toList();
        List<JsonObject> generations = published.descendingMap().values().stream()
                .map(Published::summary)
                .toList();
        String current = object("problem", report.state().problem().map(problem -> shorten(problem.text())))
                .with("pinned", report.state().pinned())
                .with("conflicts", conflicts)
                .with("generations", generations)
                .toString();
        PersistentKey key = statusKey;
        if (key == null) {
            PersistentKey first = PersistentKey.start(session, prefix + "status", current);
            statusKey = first;
            InternalSessions.onRejectionChange(first, onChange);
        } else if (!current.equals(status)) {
            key.update(current);
        }
        status = current;
    }

    private static String shorten(String text) {
        return text.length() <= MAX_TEXT_CHARS ? text : text.substring(0, MAX_TEXT_CHARS) + "...";
    }

    /** Closes the session, which deletes all keys. */
    @Override
    public void close() {
        requests.close();
        session.close();
    }
}
