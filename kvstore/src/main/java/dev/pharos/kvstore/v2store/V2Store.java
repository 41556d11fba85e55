package dev.pharos.kvstore.v2store;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.v2store.V2Event.Action;
import dev.pharos.kvstore.v2store.V2Rows.Counter;
import dev.pharos.wire.proto.etcdserverpb.Request;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The tree of etcd's v2 API. The apply thread changes it; the changes become visible and durable with the next batch of
 * the {@link MvccStore}. Reads are thread-safe. The nodes are on disk, so the heap doesn't limit their number.
 */
public final class V2Store {

    /** How many nodes one log entry expires. All other entries wait while it is applied. */
    private static final int MAX_EXPIRED_NODES = 500;

    private static final int MAX_EXPIRED_BYTES = 4 << 20;

    /** The history is outside the quota, because only further writes remove its events. */
    private static final long MAX_HISTORY_BYTES = 64 << 20;

    /**
     * The result of a read.
     *
     * @param index the index of the store at which it holds
     */
    public record Found(V2Node node, long index) {}

    private final Backend backend;
    private final V2History history;
    private final V2NodeCache cache;
    private final V2Statistics statistics = new V2Statistics();
    private volatile long publishedIndex;
    private volatile long publishedFirstExpiration;
    private volatile boolean isAuthEnabled;

    /** The index that the rows have, or will have when the batch that is being written is in them. */
    private volatile long writtenIndex;

    /** Owned by the apply thread, like the fields below. */
    private final StagedTree tree;

    private final List<V2History.Entry> stagedEvents = new ArrayList<>();
    private final Deque<V2History.Entry> storedEvents = new ArrayDeque<>();
    private long storedEventBytes;
    private Counter counter;
    private Counter storedCounter;
    private boolean hasAuthChanged;

    /**
     * Opens the v2 store of a backend.
     *
     * @param batch the store whose write batch takes the rows
     */
    public V2Store(Backend backend, MvccStore batch, ClusterState cluster) {
        this.backend = backend;
        this.cache = new V2NodeCache(batch.memoryLimits().v2CacheBytes());
        this.tree = new StagedTree(backend, batch, cache);
        Counter stored = Counter.read(backend);
        this.counter = nextCounter(stored, cluster, 0);
        this.storedCounter = counter;
        if (!counter.equals(stored)) {
            RowBatch derived = backend.newBatch();
            derived.put(ColumnFamily.V2, V2Rows.INDEX, counter.toRow());
            backend.write(derived);
        }
        for (long index = counter.firstEventIndex(); counter.isUsed() && index <= counter.index(); index++) {
            V2Event event = V2Rows.findEvent(backend, index);
            if (event != null) {
                storedEvents.add(V2History.Entry.of(event));
                storedEventBytes += event.sizeBytes();
            }
        }
        this.history = new V2History(backend, counter, storedEvents);
        this.publishedIndex = counter.index();
        this.writtenIndex = counter.index();
        this.isAuthEnabled = readAuthEnabled();
        this.publishedFirstExpiration = tree.firstExpiration();
    }

    /** The current time in the unit of expirations. */
    public static long now() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
    }

    /** Whether a client has ever changed the tree in these rows. */
    public static boolean isUsed(RowReader rows) {
        return Counter.read(rows).isUsed();
    }

    /** Whether the cluster may have members of etcd that keep a v2 tree. etcd 3.6 has removed it. */
    public static boolean isSharedWithEtcd(String clusterVersion) {
        return !EtcdVersions.isWellFormed(clusterVersion)
                || EtcdVersions.isBelow(clusterVersion, EtcdVersions.FIRST_WITHOUT_V2);
    }

    /**
     * Advances the index as etcd does, which keeps its members and the cluster version in the tree. Apply thread only.
     *
     * @param writes how many nodes etcd writes for the change
     */
    public void clusterChanged(ClusterState cluster, int writes) {
        counter = nextCounter(counter, cluster, writes);
    }

    /**
     * Snapshots of etcd 3.6 do not contain the index, so members that joined from one could disagree on it. Until the
     * first write, all members therefore derive it from the membership. For a new cluster, the result equals etcd's.
     */
    private static Counter nextCounter(Counter counter, ClusterState cluster, int writes) {
        if (counter.isUsed() || isSharedWithEtcd(cluster.version())) {
            return new Counter(counter.index() + writes, counter.isUsed(), counter.historyStart());
        }
        long started = cluster.members().values().stream()
                .filter(ClusterMember::hasStarted)
                .count();
        return new Counter(
                1 + cluster.members().size() + started + 4L * cluster.removed().size(), false, 0);
    }

    /** Whether the batch must be published before a request is applied, because the request scans rows. */
    public boolean needsNewBatch(Request request) {
        boolean scans = request.getMethod().equals("SYNC")
                || (request.getMethod().equals("DELETE") && (request.getDir() || request.getRecursive()));
        return scans && !counter.equals(storedCounter);
    }

    /**
     * Applies a log entry. Apply thread only.
     *
     * @param maxExpiredBytes the size of the expired nodes at which an expiry leaves the rest to the next entry
     * @return the last change; empty if there was none
     * @throws V2Exception if the request is rejected
     */
    public Optional<V2Event> apply(Request request, long maxExpiredBytes) {
        return V2Command.actionOf(request).flatMap(action -> {
            // Watchers don't see refreshes. etcd ignores the parameter in the other requests.
            boolean isSilent = request.getRefresh() && action != Action.CREATE && !action.isRemoval();
            try {
                return new V2Command(tree, request, counter.index(), now())
                        .execute(action, maxExpiredBytes, event -> record(event, isSilent));
            } catch (V2Exception rejected) {
                statistics.writes().countFailure(action);
                throw rejected;
            }
        });
    }

    /** Returns whether the expiry that was just applied has left nodes that are due. Apply thread only. */
    public boolean hasPostponedExpiry(Request expiry) {
        return tree.firstExpiration() <= expiry.getTime();
    }

    private void record(V2Event event, boolean isSilent) {
        counter = new Counter(event.index(), true, counter.historyStart());
        cache.onChange(event);
        hasAuthChanged |= !event.node().path().isBelow(V2Path.KEYS);
        statistics.writes().countSuccess(event.action());
        if (!isSilent) {
            V2History.Entry entry = V2History.Entry.of(event);
            makeRoomFor(entry);
            V2Rows.write(event, tree::stage);
            storedEvents.add(entry);
            stagedEvents.add(entry);
        }
    }

    /** Removes the events that are too old for the history, or that make it too large. */
    private void makeRoomFor(V2History.Entry entry) {
        storedEventBytes += entry.fullBytes();
        while (!storedEvents.isEmpty()
                && (storedEventBytes > MAX_HISTORY_BYTES
                        || storedEvents.element().index() < counter.firstEventIndex())) {
            V2History.Entry oldest = storedEvents.remove();
            long index = oldest.index();
            storedEventBytes -= oldest.fullBytes();
            counter = new Counter(counter.index(), true, Math.max(counter.historyStart(), index + 1));
            boolean isOverwritten = index + V2History.LENGTH == counter.index();
            if (!isOverwritten) {
                tree.stageRemoval(V2Rows.eventKey(index));
            }
        }
    }

    /** Call this before the batch is written. Apply thread only. */
    public void completeBatch() {
        if (!counter.equals(storedCounter)) {
            tree.stage(V2Rows.INDEX, counter.toRow());
            storedCounter = counter;
            writtenIndex = counter.index();
        }
    }

    /** Call this after the batch is written; wakes the watchers. Apply thread only. */
    public void published() {
        tree.published();
        if (hasAuthChanged) {
            hasAuthChanged = false;
            isAuthEnabled = readAuthEnabled();
        }
        publishedFirstExpiration = tree.firstExpiration();
        if (publishedIndex != counter.index() || !stagedEvents.isEmpty()) {
            publishedIndex = counter.index();
            history.append(stagedEvents, counter);
            stagedEvents.clear();
        }
    }

    private boolean readAuthEnabled() {
        return find(V2Path.AUTH_ENABLED)
                .filter(node -> node.value().toStringUtf8().equals("true"))
                .isPresent();
    }

    /** Whether the users of the v2 API are enabled. Every request checks this, so the value is cached. */
    public boolean isAuthEnabled() {
        return isAuthEnabled;
    }

    public V2History history() {
        return history;
    }

    public V2Statistics statistics() {
        return statistics;
    }

    /** Returns a node if it exists, without counting that as a read. */
    public Optional<V2Node> find(V2Path path) {
        return Optional.ofNullable(V2Rows.findNode(backend, path));
    }

    /**
     * Reads a node, without the content of a directory.
     *
     * @throws V2Exception if it doesn't exist
     */
    public Found get(V2Path path) {
        long index = publishedIndex;
        Found cached = cache.get(path);
        if (cached != null && cached.index() <= index) {
            return new Found(cached.node(), index);
        }
        V2Node node = V2Rows.findNode(backend, path);
        // A snapshot of the rows costs more than checking that no batch came in between.
        if (node != null && writtenIndex == index) {
            Found found = new Found(node, index);
            cache.add(found);
            return found;
        }
        try (BackendSnapshot rows = backend.snapshot()) {
            return get(rows, path);
        }
    }

    private static Found get(RowReader rows, V2Path path) {
        long index = Counter.read(rows).index();
        V2Node node = V2Rows.findNode(rows, path);
        if (node == null) {
            throw V2Command.notFound(path, above -> V2Rows.findNode(rows, above), index);
        }
        return new Found(node, index);
    }

    /**
     * Starts to read the content of a node that {@link #get} has returned. The node is looked up again only if the tree
     * has changed since. The caller closes the listing.
     *
     * @throws V2Exception if the node doesn't exist any more
     */
    public V2Listing list(Found known, V2Listing.Scope scope) {
        return list(
                scope,
                rows -> Counter.read(rows).index() == known.index()
                        ? known
                        : get(rows, known.node().path()));
    }

    /**
     * Starts to read a node with its content. The caller closes the listing.
     *
     * @throws V2Exception if the node doesn't exist
     */
    public V2Listing list(V2Path path, V2Listing.Scope scope) {
        return list(scope, rows -> get(rows, path));
    }

    private V2Listing list(V2Listing.Scope scope, Function<RowReader, Found> lookup) {
        BackendSnapshot rows = backend.snapshot();
        try {
            return new V2Listing(rows, lookup.apply(rows), scope, rows::close);
        } catch (RuntimeException failed) {
            rows.close();
            throw failed;
        }
    }

    /** Whether {@link #nextCutoff} is worth calling. */
    public boolean mayHaveExpiredNodes(long now) {
        return publishedFirstExpiration <= now;
    }

    /**
     * Returns the time up to which the next log entry should expire nodes. If very many are due, it is earlier than
     * now, so that they take several entries.
     */
    public long nextCutoff(long now) {
        try (BackendCursor row = backend.scan(ColumnFamily.V2, V2Rows.expirationKey(now))) {
            long bytes = 0;
            boolean isOnRow = row.seek(V2Rows.expirationKey(publishedFirstExpiration));
            for (int count = 1; isOnRow; count++) {
                bytes += ByteBuffer.wrap(row.value()).getInt();
                if (count == MAX_EXPIRED_NODES || bytes >= MAX_EXPIRED_BYTES) {
                    return V2Rows.timeOfExpiration(row.key());
                }
                isOnRow = row.next();
            }
            return now;
        }
    }

    /** Returns about how much disk space the nodes take, including removed ones until their files are rewritten. */
    public long diskBytes() {
        return backend.approximateBytes(ColumnFamily.V2, V2Rows.FIRST_NODE, V2Rows.END);
    }

    /** Returns the heap that cached keys take. */
    public long cacheBytes() {
        return cache.usedBytes();
    }
}
