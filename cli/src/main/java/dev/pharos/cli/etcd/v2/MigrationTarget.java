package dev.pharos.cli.etcd.v2;

import com.google.protobuf.ByteString;
import dev.pharos.cli.etcd.commands.KeyRangeArguments;
import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The v3 keys with the prefix of a migration. Remembers a hash and a deadline for each of them, so that it writes only
 * what differs, in batches. Keys are named by their v2 paths. It deletes only keys that v2 had during this run, unless
 * {@code --prune} is set. Not thread-safe.
 */
final class MigrationTarget {
    /** The deadline of a key without a lease. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long FIRST_PAGE_KEYS = 100;
    private static final long MAX_PAGE_KEYS = 20_000;
    private static final long PAGE_BYTES = 4 * 1024 * 1024;
    private static final int MAX_BATCH_BYTES = 512 * 1024;
    private static final int MAX_ATTEMPTS = 3;
    private static final long MILLIS_PER_SECOND = 1_000;

    /** The longest TTL that a lease can have. */
    private static final long MAX_TTL_SECONDS = 8_999_999_000L;

    /** v2 and v3 both report whole seconds, and leases end at whole seconds, so equal deadlines seem to differ. */
    private static final long TOLERANCE_MILLIS = 3_000;

    /** The round of keys that existed before this run, and that no v2 listing has included since. */
    private static final long FOREIGN = 0;

    /** What a v3 key holds, and the last round in which v2 had the key. */
    private record Copy(long valueHash, long deadline, long round) {}

    /** A put, or without a value a deletion. */
    private record Write(Optional<String> value, long deadline) {}

    private final RunningCommand command;
    private final Client client;
    private final ProgressLine progress;
    private final String prefix;
    private final long maxBatchKeys;
    private final boolean isDryRun;
    private final MessageDigest digest = sha256();
    private final NavigableMap<String, Copy> copies = new TreeMap<>();

    /** A transaction may change a key only once, so a later write replaces an earlier one. */
    private final Map<String, Write> batch = new LinkedHashMap<>();

    /** By the second in which they end. All keys that expire in that second share the lease. */
    private final NavigableMap<Long, CompletableFuture<LeaseGrantResponse>> leases = new TreeMap<>();

    private long batchBytes;
    private long round = FOREIGN + 1;
    private long written;
    private long deleted;

    MigrationTarget(RunningCommand command, ProgressLine progress) throws InterruptedException {
        String given = command.arguments().string("prefix");
        this.command = command;
        this.client = command.client();
        this.progress = progress;
        this.prefix = given.endsWith("/") ? given.substring(0, given.length() - 1) : given;
        this.maxBatchKeys = Math.max(1, command.arguments().integer("max-txn-ops"));
        this.isDryRun = command.arguments().isTrue("dry-run");
    }

    /** The clock of all deadlines. */
    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    static long deadline(long fromMillis, long ttlSeconds) {
        return fromMillis + Math.max(0, Math.min(ttlSeconds, MAX_TTL_SECONDS)) * MILLIS_PER_SECOND;
    }

    /** The entries for the paths below a directory. */
    static <V> NavigableMap<String, V> below(NavigableMap<String, V> byPath, String directory) {
        return byPath.subMap(directory + '/', true, directory + (char) ('/' + 1), false);
    }

    /** Reads the keys that are already there. */
    void load() throws InterruptedException {
        RawKeyRange range = KeyRangeArguments.prefix(prefix + "/");
        Map<Long, Long> leaseDeadlines = new HashMap<>(Map.of(0L, NEVER));
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .setLimit(FIRST_PAGE_KEYS);
        RangeResponse page;
        do {
            page = command.await(client.rpc().kv().range(request.build(), command.timeout()));
            for (KeyValue pair : page.getKvsList()) {
                Long deadline = leaseDeadlines.get(pair.getLease());
                if (deadline == null) {
                    deadline = readDeadline(pair.getLease());
                    leaseDeadlines.put(pair.getLease(), deadline);
                }
                String path = ByteText.of(pair.getKey()).substring(prefix.length());
                copies.put(path, new Copy(hash(pair.getValue().toByteArray()), deadline, FOREIGN));
                request.setKey(pair.getKey().concat(ByteString.copyFrom(new byte[1])));
            }
            // etcd counts all remaining keys for each page, so pages are as large as the values allow.
            long fitting = PAGE_BYTES * page.getKvsCount() / Math.max(1, page.getSerializedSize());
            request.setLimit(Math.max(1, Math.min(fitting, Math.min(4 * request.getLimit(), MAX_PAGE_KEYS))));
            progress.show(copies.size() + " v3 keys read");
        } while (page.getMore());
    }

    private long readDeadline(long lease) throws InterruptedException {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        long ttl = command.await(client.rpc().leases().timeToLive(request, command.timeout()))
                .getTTL();
        return deadline(nowMillis(), ttl);
    }

    /** Starts a round of puts, after which {@link #deleteUnwritten} finds the keys that got none. */
    void startRound() {
        round++;
    }

    /** Queues a put, unless the key already has this value and about this deadline. */
    void put(String path, String value, long deadline) throws InterruptedException {
        long valueHash = hash(ByteText.bytes(value));
        Copy old = copies.get(path);
        if (old != null && old.valueHash() == valueHash && isCloseEnough(old.deadline(), deadline)) {
            copies.put(path, new Copy(valueHash, old.deadline(), round));
            return;
        }
        copies.put(path, new Copy(valueHash, deadline, round));
        written++;
        add(path, new Write(Optional.of(value), deadline));
    }

    private static boolean isCloseEnough(long actual, long wanted) {
        if (actual == NEVER || wanted == NEVER) {
            return actual == wanted;
        }
        return actual > nowMillis() && Math.abs(actual - wanted) <= TOLERANCE_MILLIS;
    }

    /** Queues the deletion of the copies at and below a path that got no put in this round. */
    void deleteUnwritten(VisibleTree tree, String path) throws InterruptedException {
        List<String> stale = new ArrayList<>();
        for (Map<String, Copy> part : List.of(copies.subMap(path, true, path, true), below(copies, path))) {
            part.forEach((key, copy) -> {
                if (copy.round() != round && copy.round() != FOREIGN && tree.contains(key)) {
                    stale.add(key);
                }
            });
        }
        delete(stale);
    }

    private void delete(List<String> paths) throws InterruptedException {
        for (String path : paths) {
            copies.remove(path);
            deleted++;
            add(path, new Write(Optional.empty(), NEVER));
        }
    }

    void resetCounts() {
        written = 0;
        deleted = 0;
    }

    /**
     * Ends a comparison of all keys: prunes, writes what is queued, and prints the counts.
     *
     * @param trees what was listed; v2 may still have a key outside of them, so such a key is never pruned
     */
    void finishComparison(List<VisibleTree> trees, long listedKeys) throws InterruptedException {
        List<String> foreign = new ArrayList<>();
        List<String> hidden = new ArrayList<>();
        copies.forEach((path, copy) -> {
            if (copy.round() == FOREIGN) {
                (trees.stream().anyMatch(tree -> tree.contains(path)) ? foreign : hidden).add(path);
            }
        });
        boolean prunes = command.arguments().isTrue("prune");
        if (prunes) {
            delete(foreign);
        }
        flush();
        progress.clear();
        command.out()
                .line((isDryRun ? "dry run: " : "") + listedKeys + " v2 keys: " + written + " written to " + prefix
                        + "/, " + (listedKeys - written) + " unchanged, " + deleted + " deleted")
                .flush();
        if (!prunes && !foreign.isEmpty()) {
            command.printDiagnostic("kept " + foreign.size() + " v3 keys that v2 does not list, such as " + prefix
                    + foreign.get(0) + "; --prune deletes them");
        }
        if (!hidden.isEmpty()) {
            command.printDiagnostic("kept " + hidden.size() + " v3 keys with hidden names, such as " + prefix
                    + hidden.get(0) + "; to compare that key with v2, add --hidden "
                    + VisibleTree.containing(hidden.get(0)).root());
        }
    }

    private void add(String path, Write write) throws InterruptedException {
        long bytes = (long) prefix.length()
                + path.length()
                + write.value().orElse("").length();
        if (batch.size() >= maxBatchKeys || batchBytes + bytes > MAX_BATCH_BYTES) {
            flush();
        }
        batch.put(path, write);
        batchBytes += bytes;
    }

    /** Writes what is queued, in one transaction. */
    void flush() throws InterruptedException {
        if (isDryRun) {
            progress.clear();
            batch.forEach((path, write) -> command.out().line(describe(path, write)));
            command.out().flush();
        } else if (!batch.isEmpty()) {
            commit();
        }
        batch.clear();
        batchBytes = 0;
    }

    private String describe(String path, Write write) {
        String lease = write.deadline() == NEVER ? "" : " (TTL " + ttlSeconds(write.deadline()) + "s)";
        return (write.value().isPresent() ? "put " : "del ") + prefix + path + lease;
    }

    private void commit() throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                Futures.getResponse(client.rpc().kv().txn(transaction(), command.timeout()));
                return;
            } catch (CallFailedException failure) {
                // A short lease may end before its first key arrives. The transaction then has no effect.
                if (!failure.is(EtcdError.LEASE_NOT_FOUND) || attempt == MAX_ATTEMPTS) {
                    progress.clear();
                    command.printDiagnostic("stopped at " + prefix
                            + batch.keySet().iterator().next() + "; it is safe to run migrate-v2 again");
                    throw ErrorText.toExit(ExitCode.ERROR, failure);
                }
                leases.clear();
            }
        }
    }

    private TxnRequest transaction() throws InterruptedException {
        leases.headMap(second(nowMillis()), true).clear();
        // Requests all new leases before it waits for the first.
        Map<String, CompletableFuture<LeaseGrantResponse>> grants = new HashMap<>();
        batch.forEach((path, write) -> {
            if (write.deadline() != NEVER) {
                grants.put(path, leases.computeIfAbsent(second(write.deadline()), this::grant));
            }
        });
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        for (Map.Entry<String, Write> write : batch.entrySet()) {
            ByteString key = ByteText.byteString(prefix + write.getKey());
            Optional<String> value = write.getValue().value();
            RequestOp.Builder operation = transaction.addSuccessBuilder();
            if (value.isPresent()) {
                CompletableFuture<LeaseGrantResponse> grant = grants.get(write.getKey());
                operation.setRequestPut(PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(ByteText.byteString(value.get()))
                        .setLease(grant == null ? 0 : Futures.getResponse(grant).getID()));
            } else {
                operation.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
            }
        }
        return transaction.build();
    }

    private CompletableFuture<LeaseGrantResponse> grant(long endSecond) {
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setTTL(ttlSeconds(endSecond * MILLIS_PER_SECOND))
                .build();
        return client.rpc().leases().grant(request, command.timeout());
    }

    /** Rounds up, so that no copy expires before its original. */
    private static long second(long millis) {
        return Math.floorDiv(millis + MILLIS_PER_SECOND - 1, MILLIS_PER_SECOND);
    }

    private static long ttlSeconds(long deadline) {
        return Math.max(1, second(deadline - nowMillis()));
    }

    private long hash(byte[] value) {
        return ByteBuffer.wrap(digest.digest(value)).getLong();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JVM has SHA-256", impossible);
        }
    }

    /**
     * The part of the v2 tree that a listing or a watch of one path shows: the path and everything below it, except
     * what is hidden from there by a name that begins with an underscore.
     *
     * @param root without a trailing slash, so empty for the root of the whole tree
     */
    record VisibleTree(String root) {
        /**
         * The tree of the root and those of the hidden paths, without any that another one covers. They don't overlap.
         */
        static List<VisibleTree> of(List<String> hiddenPaths) {
            TreeSet<String> roots = new TreeSet<>(List.of(""));
            for (String path : hiddenPaths) {
                String directory = V2Request.canonicalPath(path + "/");
                roots.add(directory.substring(0, directory.length() - 1));
            }
            List<VisibleTree> trees = new ArrayList<>();
            for (String root : roots) {
                if (trees.stream().noneMatch(tree -> tree.contains(root))) {
                    trees.add(new VisibleTree(root));
                }
            }
            return trees;
        }

        /** The largest tree that shows a path with a hidden name. */
        static VisibleTree containing(String hiddenPath) {
            int end = hiddenPath.indexOf('/', hiddenPath.lastIndexOf("/_") + 1);
            return new VisibleTree(end < 0 ? hiddenPath : hiddenPath.substring(0, end));
        }

        boolean contains(String path) {
            return path.equals(root) || (path.startsWith(root + "/") && path.indexOf("/_", root.length()) < 0);
        }

        /** Whether the path is a directory above this tree. */
        boolean isBelow(String path) {
            return root.startsWith(path + "/");
        }
    }
}
