package dev.pharos.agent.sites;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The copy of one prefix in this site's cluster, and its contents in memory. Keys are those of the source.
 *
 * <p><b>Guarantee.</b> Each transaction has the checkpoint that its data leads to, and applies only while this agent
 * leads and no other client has changed the checkpoint. Changes that fit into one transaction are atomic. Between the
 * parts of larger ones, the checkpoint says that the copy is incomplete.
 *
 * <p>After any failure, the memory may differ from the cluster: load a new object. Not thread-safe.
 */
final class SiteCopy {
    /** By default, servers accept 128 operations in a transaction, and one is the checkpoint. */
    static final int MAX_OPERATIONS = 127;

    private static final int BYTES_PER_OPERATION = 4096;

    /** What a pair costs in a store and in memory, besides its key and value. */
    private static final int PAIR_OVERHEAD = 100;

    /** A link leaves the rest of the quota to the applications of this site. */
    private static final int MAX_QUOTA_PERCENT = 80;

    /** For etcd before 3.6, which doesn't report its quota. */
    private static final long DEFAULT_QUOTA_BYTES = 2L << 30;

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final Client target;
    private final LinkOptions options;
    private final Compare isLeader;
    private final int maxOperations;
    private final Bytes copyPrefix;
    private final String checkpointKey;

    /** Includes the staged changes, as do the sizes. */
    private final NavigableMap<Bytes, Bytes> values = new TreeMap<>();

    private final Map<String, Long> groupBytes = new HashMap<>();

    /** The metrics read it on another thread. */
    private final AtomicLong bytes = new AtomicLong();

    private final Map<Bytes, Change> staged = new LinkedHashMap<>();
    private long stagedBytes;

    private Optional<Checkpoint> checkpoint;
    private long checkpointModRevision;

    /** How much may be written before the cluster is asked for its free space again, and until when. */
    private long allowance;

    private long allowanceEndNanos;

    /** A put, or a deletion if the value is empty. */
    record Change(Bytes key, Optional<Bytes> value) {
        long bytes() {
            return value.map(present -> sizeOf(key, present)).orElse(0L);
        }
    }

    /** Loads the copy. */
    SiteCopy(Client target, LinkOptions options, Compare isLeader, int maxOperations) {
        this.target = target;
        this.options = options;
        this.isLeader = isLeader;
        this.maxOperations = maxOperations;
        this.copyPrefix = Bytes.fromUtf8(options.site().copyPrefix());
        this.checkpointKey = options.site().checkpointPrefix() + options.prefix();
        GetResult stored = target.kv().get(Get.key(checkpointKey));
        this.checkpoint = stored.first().flatMap(pair -> Checkpoint.decode(pair.value()));
        this.checkpointModRevision = stored.first().map(KeyValue::modRevision).orElse(0L);
        try (Stream<KeyValue> pairs = target.kv().scan(allKeys().atRevision(stored.revision()))) {
            pairs.forEach(
                    pair -> remember(new Change(pair.key().slice(copyPrefix.length()), Optional.of(pair.value()))));
        }
    }

    private Get allKeys() {
        return Get.prefix(options.site().copyPrefix() + options.prefix());
    }

    static long sizeOf(Bytes key, Bytes value) {
        return (long) key.length() + value.length() + PAIR_OVERHEAD;
    }

    /** Returns what the copy equals after a {@link #flush}; empty if nothing was ever copied. */
    Optional<Checkpoint> checkpoint() {
        return checkpoint;
    }

    int size() {
        return values.size();
    }

    /** Thread-safe. */
    long bytes() {
        return bytes.get();
    }

    Optional<Bytes> get(Bytes key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Returns the size of a pair of the copy; 0 if there is none. */
    long sizeAt(Bytes key) {
        return get(key).map(value -> sizeOf(key, value)).orElse(0L);
    }

    long bytesOf(String group) {
        return groupBytes.getOrDefault(group, 0L);
    }

    /**
     * Returns the changes that lead to these keys below a prefix. Instances arrive after the overrides and settings
     * that may disable them. They drain before they are removed: callers would otherwise take them for a mass loss,
     * and keep them.
     */
    List<Change> difference(String prefix, Map<Bytes, Bytes> wanted) {
        List<Change> changes = new ArrayList<>();
        List<Change> arrivals = new ArrayList<>();
        wanted.forEach((key, value) -> {
            if (!Objects.equals(value, values.get(key))) {
                (options.isInstance(key) ? arrivals : changes).add(new Change(key, Optional.of(value)));
            }
        });
        changes.addAll(arrivals);
        List<Change> removals = new ArrayList<>();
        Bytes first = Bytes.fromUtf8(prefix);
        values.subMap(first, KeyRange.prefixEnd(first)).forEach((key, value) -> {
            if (!wanted.containsKey(key)) {
                draining(key, value).ifPresent(last -> changes.add(new Change(key, Optional.of(last))));
                (options.isInstance(key) ? removals : changes).add(new Change(key, Optional.empty()));
            }
        });
        changes.addAll(removals);
        return changes;
    }

    private Optional<Bytes> draining(Bytes key, Bytes value) {
        try {
            return options.registry()
                    .parse(key)
                    .filter(parsed -> parsed.keyType() == DiscoveryKeys.KeyType.INSTANCE)
                    .map(parsed -> DiscoveryJsonCodec.decodeInstance(parsed.service(), parsed.id(), value))
                    .filter(ServiceInstance::isAvailable)
                    .map(instance -> DiscoveryJsonCodec.encode(instance.withStatus(InstanceStatus.DRAINING)));
        } catch (MalformedValueException ignoredByCallers) {
            return Optional.empty();
        }
    }

    /**
     * Stages the changes that lead to a checkpoint. They join those that are staged already, if they fit.
     *
     * @throws LinkException before anything is staged, if there is no room for them
     */
    void apply(List<Change> changes, Checkpoint reached) {
        long written = changes.stream().mapToLong(Change::bytes).sum();
        requireRoom(changes, written);
        if (!fits(changes.size(), written) || changes.stream().anyMatch(this::hidesStagedStep)) {
            flush();
        }
        for (Change change : changes) {
            if (!staged.isEmpty() && (!fits(1, change.bytes()) || hidesStagedStep(change))) {
                commit(reached.incomplete());
            }
            remember(change);
            staged.put(change.key(), change);
            stagedBytes += change.bytes();
        }
        checkpoint = Optional.of(reached);
    }

    private boolean fits(int operations, long moreBytes) {
        return staged.size() + operations <= maxOperations
                && stagedBytes + moreBytes <= (long) maxOperations * BYTES_PER_OPERATION;
    }

    /** A later change of a key replaces a staged one, but callers must see an instance drain before its removal. */
    private boolean hidesStagedStep(Change change) {
        return change.value().isEmpty() && staged.containsKey(change.key()) && options.isInstance(change.key());
    }

    private void remember(Change change) {
        Bytes key = change.key().compact();
        Bytes before = change.value().isPresent()
                ? values.put(key, change.value().get().compact())
                : values.remove(key);
        long growth = change.bytes() - (before == null ? 0 : sizeOf(key, before));
        bytes.addAndGet(growth);
        groupBytes.compute(options.groupOf(key), (group, size) -> {
            long sum = growth + (size == null ? 0 : size);
            return sum == 0 ? null : sum;
        });
    }

    private void requireRoom(List<Change> changes, long written) {
        Map<Bytes, Long> growth = new HashMap<>();
        changes.forEach(change -> growth.put(change.key(), change.bytes() - sizeAt(change.key())));
        long totalGrowth = growth.values().stream().mapToLong(Long::longValue).sum();
        requireSize(options, bytes.get() + totalGrowth);
        boolean onlyRemoves =
                changes.stream().filter(change -> change.value().isEmpty()).count() == growth.size();
        if (!onlyRemoves && (written > allowance || System.nanoTime() - allowanceEndNanos > 0)) {
            long free = freeBytes() - stagedBytes;
            if (written > free) {
                throw new LinkException("the copy would fill this site's store beyond " + MAX_QUOTA_PERCENT
                        + "% of its quota; compact the history, raise --quota-backend-bytes, or import less data");
            }
            // Other links and applications write, too.
            allowance = free / 8;
            allowanceEndNanos = System.nanoTime() + STATUS_TIMEOUT.toNanos();
        }
        allowance -= written;
    }

    static void requireSize(LinkOptions options, long size) {
        if (size > options.maxBytes()) {
            throw new LinkException("the source has more than " + options.maxBytes()
                    + " bytes to copy; delete keys or export fewer services in the source site, or raise"
                    + " --import-max-bytes");
        }
    }

    private long freeBytes() {
        try {
            StatusResponse status = Futures.await(
                    target.rpc().maintenance().status(StatusRequest.getDefaultInstance(), STATUS_TIMEOUT));
            long quota = status.getDbSizeQuota() > 0 ? status.getDbSizeQuota() : DEFAULT_QUOTA_BYTES;
            return quota / 100 * MAX_QUOTA_PERCENT - status.getDbSizeInUse();
        } catch (CallFailedException failure) {
            // Some versions of etcd report the status only to root.
            if (failure.is(EtcdError.PERMISSION_DENIED)) {
                return DEFAULT_QUOTA_BYTES;
            }
            throw failure;
        }
    }

    /** Commits the staged changes, if there are any. */
    void flush() {
        if (!staged.isEmpty()) {
            commit(checkpoint.orElseThrow());
        }
    }

    /** Commits the staged changes with this checkpoint. */
    void commit(Checkpoint reached) {
        Stream<Operation> changes = staged.values().stream().map(change -> {
            Bytes key = copyPrefix.concat(change.key());
            return change.value().isPresent() ? Put.of(key, change.value().get()) : Delete.key(key);
        });
        checkpointModRevision = guarded(Stream.concat(changes, Stream.of(Put.of(checkpointKey, reached.encode())))
                        .toArray(Operation[]::new))
                .revision();
        staged.clear();
        stagedBytes = 0;
    }

    /** Commits the staged changes, and checks that the copy is still there. */
    void verify() {
        flush();
        if (guarded(allKeys().countOnly()).get(0).count() != values.size()) {
            throw new LinkException(
                    "another client has modified the copy; the link will synchronize it with the source again");
        }
    }

    private TxnResult guarded(Operation... operations) {
        Compare isUnmoved = Compare.modRevision(checkpointKey, Compare.Operator.EQUAL, checkpointModRevision);
        TxnResult result = target.kv().commit(Txn.when(isLeader, isUnmoved).then(operations));
        if (!result.succeeded()) {
            throw new LinkException("another agent has taken over the link, or the checkpoint was modified");
        }
        return result;
    }
}
