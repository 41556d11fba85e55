package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.V2Context.V2ExitCode;
import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2Client;
import dev.pharos.cli.etcd.v2.client.V2JsonObject;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * The v2 command {@code import}: writes the keys of a snapshot of etcd 0.4 to a cluster. Such a snapshot is the tree as
 * JSON, from {@code /v2/migration/snapshot}. As in etcd 2, empty directories and the TTLs of directories are lost.
 */
final class V2ImportCommand {
    /** Shorter TTLs are extended, so that the owners of the keys have time to move to the new cluster. */
    private static final long MIN_TTL_SECONDS = 300;

    private static final int MAX_CLIENTS = 1_000;

    private final V2Context context;
    private final Map<String, V2Request> writes = new TreeMap<>();

    V2ImportCommand(V2Context context) {
        this.context = context;
    }

    void run() throws InterruptedException {
        String file = context.arguments().string("snap");
        long clients = context.arguments().integer("clients");
        if (clients < 1 || clients > MAX_CLIENTS) {
            throw ExitException.error("-c must be between 1 and " + MAX_CLIENTS);
        }
        V2JsonObject root = readRoot(file);
        context.out()
                .line("starting to import snapshot " + file + " with " + clients + " clients")
                .flush();
        collect(root);
        for (String path : context.arguments().strings("hidden")) {
            collect(find(root, path));
        }
        writeAll((int) clients);
        context.out().line("finished importing " + writes.size() + " keys");
    }

    private V2JsonObject readRoot(String file) {
        String problem = "no snapshot file provided (use --snap)";
        if (!file.isEmpty()) {
            try {
                String text = ByteText.of(Files.readAllBytes(RawProcessArguments.path(file)));
                return V2JsonObject.parse(text)
                        .flatMap(snapshot -> snapshot.object("Root"))
                        .orElseThrow(() -> ExitException.error(
                                file + " is not a snapshot of etcd 0.4; get one from /v2/migration/snapshot"));
            } catch (IOException unreadable) {
                problem = "cannot read snapshot file " + file;
            }
        }
        context.out().line(problem);
        throw ExitException.silent(V2ExitCode.ERROR.number());
    }

    private V2JsonObject find(V2JsonObject root, String path) {
        V2JsonObject node = root;
        for (String name : V2Request.canonicalPath(path).split("/", -1)) {
            if (!name.isEmpty()) {
                node = node.object("Children")
                        .flatMap(children -> children.object(name))
                        .orElseThrow(() -> context.fail(V2ExitCode.SERVER_ERROR, "the snapshot has no key " + path));
            }
        }
        return node;
    }

    /** Adds the writes for a key, or for the keys below a directory that aren't hidden. */
    private void collect(V2JsonObject node) {
        Optional<V2JsonObject> children = node.object("Children");
        if (children.isPresent()) {
            for (String name : children.get().names()) {
                if (!name.startsWith("_")) {
                    children.get().object(name).ifPresent(this::collect);
                }
            }
            return;
        }
        String key = node.string("Path");
        V2Request write = V2Request.forKey("PUT", key).form("value", node.string("Value"));
        Instant expiration = expiration(node);
        if (expiration.isAfter(Instant.EPOCH)) {
            long ttl = Duration.between(Instant.now(), expiration).toSeconds() + 1;
            if (ttl < MIN_TTL_SECONDS) {
                context.command().printDiagnostic("extending key " + key + "'s ttl to " + MIN_TTL_SECONDS + " seconds");
            }
            write.form("ttl", Long.toString(Math.max(ttl, MIN_TTL_SECONDS)));
        }
        writes.put(key, write);
    }

    /** A key without a TTL has a time in the year 1. */
    private static Instant expiration(V2JsonObject node) {
        try {
            return OffsetDateTime.parse(node.string("ExpireTime")).toInstant();
        } catch (DateTimeParseException malformed) {
            throw ExitException.error("the snapshot has an invalid ExpireTime for " + node.string("Path"));
        }
    }

    private void writeAll(int clients) throws InterruptedException {
        Queue<Map.Entry<String, V2Request>> pending = new ConcurrentLinkedQueue<>(writes.entrySet());
        List<Callable<Optional<ExitException>>> writers = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            V2Client client = context.client().copy();
            writers.add(() -> write(client, pending));
        }
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            for (Future<Optional<ExitException>> writer : threads.invokeAll(writers)) {
                Optional<ExitException> failure = writer.get();
                if (failure.isPresent()) {
                    throw failure.get();
                }
            }
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Writes keys until none is left. The first failure stops all writers. */
    private static Optional<ExitException> write(V2Client client, Queue<Map.Entry<String, V2Request>> pending)
            throws InterruptedException {
        try (client) {
            for (Map.Entry<String, V2Request> next = pending.poll(); next != null; next = pending.poll()) {
                try {
                    client.send(next.getValue()).requireSuccess();
                } catch (V2CallException failure) {
                    pending.clear();
                    return Optional.of(V2Context.error("failed to copy key " + next.getKey() + ": ", failure));
                }
            }
            return Optional.empty();
        }
    }
}
