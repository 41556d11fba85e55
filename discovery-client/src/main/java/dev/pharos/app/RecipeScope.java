package dev.pharos.app;

import dev.pharos.client.Client;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import dev.pharos.recipes.barrier.DistributedBarrier;
import dev.pharos.recipes.barrier.DistributedCountDownLatch;
import dev.pharos.recipes.barrier.DistributedDoubleBarrier;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.DistributedReadWriteLock;
import dev.pharos.recipes.lock.DistributedSemaphore;
import dev.pharos.recipes.queue.QueueOptions;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.stm.Stm;
import dev.pharos.recipes.topic.Topic;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Provides the recipes of an application, or of a {@linkplain Pharos#shared share}, by name. The same name in the same
 * scope means the same recipe in every process. This class is thread-safe, and its methods do not block.
 */
public sealed class RecipeScope permits Pharos {
    private static final Pattern RESERVED_SEGMENT = Pattern.compile("/[a-z](/|$)");

    private final String prefix;
    private final Client client;
    private final Supplier<Session> session;

    RecipeScope(String prefix, Client client, Supplier<Session> session) {
        this.prefix = prefix;
        this.client = client;
        this.session = session;
    }

    /** Returns the client, whose keys are absolute; see {@link #key}. */
    public Client client() {
        return client;
    }

    /** Returns the session of all recipes. It is opened on first use, and obtains a new lease after a loss. */
    public Session session() {
        return session.get();
    }

    /**
     * Returns the absolute key for a piece of data, for use with {@link Client#kv}, in transactions and in guarded
     * writes. In the application {@code orders}, {@code key("reports/today")} is
     * {@code apps/orders/data/reports/today}.
     */
    public String key(String name) {
        return prefix + "data/" + name;
    }

    private String keyOf(String kind, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name must not be empty");
        }
        return prefix + kind + "/" + name;
    }

    /** The queue {@code work} would deliver the keys of a queue {@code work/i} as its own items. */
    private String keyOfMessages(String kind, String name) {
        if (RESERVED_SEGMENT.matcher(name).find()) {
            throw new IllegalArgumentException("the name " + name + " contains a single letter after a slash, which is"
                    + " reserved for the keys of other " + kind
                    + "; use a longer word, or a hyphen instead of the slash");
        }
        return keyOf(kind, name);
    }

    /** Returns a lock. */
    public DistributedLock lock(String name) {
        return DistributedLock.of(session(), keyOf("locks", name));
    }

    /** Returns a read-write lock. It also excludes the {@link #lock} of the same name. */
    public DistributedReadWriteLock readWriteLock(String name) {
        return DistributedReadWriteLock.of(session(), keyOf("locks", name));
    }

    /** Returns a semaphore. All its users must specify the same number of permits. */
    public DistributedSemaphore semaphore(String name, int permits) {
        return DistributedSemaphore.of(session(), keyOf("semaphores", name), permits);
    }

    /** Returns an election, which {@code LeaderLatch} and {@code LeaderSelector} also accept. */
    public Election election(String name) {
        return Election.of(session(), keyOf("elections", name));
    }

    /** Returns a work queue with the default options. */
    public WorkQueue queue(String name) {
        return queue(name, QueueOptions.defaults());
    }

    /** Returns a work queue. In the names of queues and topics, a part after a slash must not be a single letter. */
    public WorkQueue queue(String name, QueueOptions options) {
        return WorkQueue.of(session(), keyOfMessages("queues", name), options);
    }

    /** Returns a topic. Pass the {@link #session} to subscribe as a member of a group. */
    public Topic topic(String name) {
        return Topic.of(client, keyOfMessages("topics", name));
    }

    /** Returns a counter. */
    public DistributedAtomicLong counter(String name) {
        return DistributedAtomicLong.of(client, keyOf("counters", name));
    }

    /** Returns the value at a {@link #key}, for atomic updates. */
    public DistributedAtomicValue<String> value(String name) {
        return DistributedAtomicValue.ofString(client, keyOf("data", name));
    }

    /** Returns a barrier. */
    public DistributedBarrier barrier(String name) {
        return DistributedBarrier.of(client, keyOf("barriers", name));
    }

    /** Returns a barrier that a fixed number of processes enter and leave together. */
    public DistributedDoubleBarrier doubleBarrier(String name, int count) {
        return DistributedDoubleBarrier.of(session(), keyOf("double-barriers", name), count);
    }

    /** Returns a count-down latch. */
    public DistributedCountDownLatch countDownLatch(String name) {
        return DistributedCountDownLatch.of(client, keyOf("latches", name));
    }

    /** Starts to cache the data whose names have this prefix. The caller closes the cache. */
    public PrefixCache cache(String name) {
        return PrefixCache.open(client, key(name));
    }

    /** Starts to maintain a {@link #key} that exists while this process runs, or until it is closed. */
    public PersistentKey persistentKey(String name, String value) {
        return PersistentKey.start(session(), keyOf("data", name), value);
    }

    /** Returns the software transactional memory. Use {@link #key} for the keys of its transactions. */
    public Stm stm() {
        return Stm.of(client);
    }

    @Override
    public String toString() {
        return getClass().getSimpleName() + "[" + prefix + ", " + client + "]";
    }
}
