package dev.pharos.wire.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A memory budget that tenants share. A tenant that exceeds its share is rejected without affecting the others.
 * Thread-safe.
 *
 * <p><b>Shares.</b> One eighth of the budget is reserved for tenants that hold at most a thousandth. Of the rest, a
 * tenant may hold three quarters of what the other tenants leave free, or all of that with a single charge. A single
 * tenant therefore gets two thirds, and exhausting the budget takes more than a hundred tenants. The connections of a
 * tenant divide its share by the same rule. Addresses are easy to obtain, so all strangers count as one tenant. All
 * anonymous tenants also count as one tenant, which gets at most a sixteenth.
 *
 * <p><b>Parent.</b> A budget that a {@code HeapBudget} has created also charges everything to the pool of its process,
 * in which tenants have shares by the same rule. A charge must fit into both, except in an overdraft. The pool can
 * shrink, and also contains memory that bypassed admission, so the reserve may be in use. A tenant can therefore always
 * get a quarter of what the other tenants actually leave free, apart from the last 1/32.
 *
 * <p><b>Eviction.</b> Some charges cannot be rejected, because the memory is already in use when its size becomes
 * known, and the pool shrinks when the store grows. An account may therefore name an action that frees its memory.
 * {@link #evictDownTo} runs those actions, beginning with the largest accounts of the tenants that hold the most.
 *
 * <p><b>Overdraft.</b> Until the evicted accounts have released their memory, a pool can hold more than its capacity.
 * Tenants still get their minimum share during that time, or anyone could have all calls rejected by sending incomplete
 * requests. Together, they can add at most 1/32 of the capacity in this way.
 *
 * <p><b>State.</b> The shares form a tree of atomic counters: the budget, its tenants, their connections. A share
 * exists only while it holds something, so idle tenants cost nothing. A small charge takes no lock except that of its
 * own account. Threads that make such charges at the same moment can therefore exceed a limit by one charge each.
 * Eviction actions and rejection callbacks run without a lock.
 */
public final class FairBudget {
    private static final int RESERVE_DIVISOR = 8;
    private static final int SMALL_DIVISOR = 1024;
    private static final int ANONYMOUS_DIVISOR = 16;
    private static final int OVERDRAFT_DIVISOR = 32;

    /** Larger charges are admitted one at a time. */
    private static final long MAX_CONCURRENT_CHARGE_BYTES = 64 * 1024;

    /** The count of a share that has become empty and is leaving the tree. */
    private static final long REMOVED = -1;

    /** Orders the large charges and the evictions of a pool and of all its budgets. Taken before an account's lock. */
    private final Object lock;

    private final @Nullable FairBudget pool;
    private final Share root = new Share(null, this);
    private final Consumer<Tenant> onRejection;

    /** The minimum share of each tenant of a pool; 0 for other budgets. */
    private final long minShareBytes;

    /** The accounts that hold memory and can free it. A pool and its budgets have the same set. */
    private final Set<Account> evictable;

    /** The part of the used bytes that is about to be freed. */
    private final AtomicLong evictedBytes = new AtomicLong();

    /** What all tenants hold within their minimum shares. */
    private final AtomicLong guaranteedBytes = new AtomicLong();

    /** The value of {@link #guaranteedBytes} when the pool was last within its capacity. */
    private volatile long guaranteedBytesBeforeOverdraft;

    private volatile long capacityBytes;

    /** Creates a budget without a parent, for memory outside the heap or within a part of a memory plan. */
    public FairBudget(long capacityBytes) {
        this(null, capacityBytes, 0, tenant -> {});
    }

    public FairBudget(@Nullable FairBudget pool, long capacityBytes, long minShareBytes, Consumer<Tenant> onRejection) {
        this.lock = pool == null ? this : pool.lock;
        this.evictable = pool == null ? ConcurrentHashMap.newKeySet() : pool.evictable;
        this.pool = pool;
        this.capacityBytes = capacityBytes;
        this.minShareBytes = minShareBytes;
        this.onRejection = onRejection;
    }

    /** Returns an account for callers that need no limit. */
    public static Account unlimited() {
        return new FairBudget(Long.MAX_VALUE).open(Tenant.SERVER);
    }

    /** Opens an account that may use the whole share of a tenant. An account that holds nothing needs no closing. */
    public Account open(Tenant tenant) {
        return new Account(tenant, null);
    }

    /** Opens an account for one of a tenant's connections. Any object can identify the connection. */
    public Account open(Tenant tenant, Object connection) {
        return new Account(tenant, connection);
    }

    public long capacityBytes() {
        return capacityBytes;
    }

    public void resize(long newCapacityBytes) {
        capacityBytes = newCapacityBytes;
    }

    /** Returns the largest single charge of a connection, while nothing else is charged. */
    public long maxChargeBytes() {
        return withoutReserve(withoutReserve(capacityBytes) / 4 * 3);
    }

    private static long withoutReserve(long bytes) {
        return bytes - bytes / RESERVE_DIVISOR;
    }

    public long usedBytes() {
        return heldBy(root);
    }

    /** Returns whether a tenant holds some of this budget, and more than its share of the budget or of the pool. */
    public boolean isOverdrawnBy(Tenant tenant) {
        return heldByGroupOf(tenant) > 0 && open(tenant).isOverdrawn();
    }

    private long heldByGroupOf(Tenant tenant) {
        return heldBy(root.children.get(groupOf(tenant)));
    }

    private static long heldBy(@Nullable Share share) {
        return share == null ? 0 : Math.max(0, share.held.get());
    }

    /** Returns the key of the share that competes with those of the other tenants. */
    private static Object groupOf(Tenant tenant) {
        return tenant.isAnonymous() || tenant.kind() == Tenant.Kind.UNIDENTIFIED ? tenant.kind() : tenant;
    }

    /** Returns the keys of the shares that are charged for a tenant, from the top of the tree down. */
    private static Object[] pathOf(Tenant tenant, @Nullable Object connection) {
        if (groupOf(tenant) instanceof Tenant.Kind group) {
            return connection == null ? new Object[] {group, tenant} : new Object[] {group, tenant, connection};
        }
        return connection == null ? new Object[] {tenant} : new Object[] {tenant, connection};
    }

    /** Returns whether all shares on a path have room. With 0 bytes, the excess of other tenants is ignored. */
    private boolean hasRoom(Object[] path, long bytes) {
        Share share = root;
        long limit = capacityBytes;
        boolean hasRoom = bytes == 0 || usedBytes() + bytes <= limit;
        for (int level = 0; level < path.length; level++) {
            long ofParent = heldBy(share);
            share = share == null ? null : share.children.get(path[level]);
            long own = heldBy(share);
            long others = Math.max(0, ofParent - own);
            boolean hasMinimum = level == 0 && minShareBytes > 0;
            long least = hasMinimum
                    ? Math.max(minShareBytes, (limit - limit / OVERDRAFT_DIVISOR - others) / 4)
                    : limit / SMALL_DIVISOR;
            long most = path[level] == Tenant.Kind.ANONYMOUS ? limit / ANONYMOUS_DIVISOR : Long.MAX_VALUE;
            long left = withoutReserve(limit) - others;
            limit = Math.min(most, Math.max(least, left - left / 4));
            long allowed = own == 0 ? Math.max(limit, Math.min(most, left)) : limit;
            hasRoom = own + bytes <= allowed && (hasRoom || (hasMinimum && fitsInMinimum(own, bytes)));
        }
        return hasRoom;
    }

    /** If small tenants fill the pool themselves, an overdraft would only evict one of them for another. */
    private boolean fitsInMinimum(long own, long bytes) {
        long limit = Math.min(
                withoutReserve(capacityBytes), guaranteedBytesBeforeOverdraft + capacityBytes / OVERDRAFT_DIVISOR);
        return own + bytes <= minShareBytes && guaranteedBytes.get() + bytes <= limit;
    }

    /** Adds the first bytes of an account, and returns its share. Parents come first, so that they stay in the tree. */
    private Share enter(Object[] path, long bytes) {
        Share share = root;
        share.held.addAndGet(bytes);
        for (Object key : path) {
            share = share.enterChild(key, bytes);
        }
        return share;
    }

    /**
     * Evicts accounts if more than a limit is charged, not counting the accounts that are being evicted already. It
     * frees an eighth of the limit more than necessary, so that the next charge doesn't cause another search. Tenants
     * that hold no more than their minimum are spared unless the capacity is exceeded.
     */
    public void evictDownTo(long limitBytes) {
        if (remainingBytes() > limitBytes) {
            chooseEvictions(limitBytes).forEach(FairBudget::evict);
        }
    }

    private long remainingBytes() {
        return usedBytes() - evictedBytes.get();
    }

    private List<Runnable> chooseEvictions(long limitBytes) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (lock) {
            for (Victim victim : remainingBytes() > limitBytes ? inOrderOfEviction() : List.<Victim>of()) {
                if (remainingBytes() <= (victim.rank() <= minShareBytes ? capacityBytes : withoutReserve(limitBytes))) {
                    break;
                }
                victim.account().markEvicted().ifPresent(actions::add);
            }
        }
        return actions;
    }

    /** The caller is often a timer, which an exception would stop. */
    private static void evict(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException failure) {
            System.getLogger(FairBudget.class.getName()).log(System.Logger.Level.DEBUG, "eviction failed", failure);
        }
    }

    /** An evictable account at one moment. Those with a higher rank are evicted first. */
    private record Victim(Account account, long bytes, boolean isEvicted, long rank) {}

    private List<Victim> inOrderOfEviction() {
        List<Victim> largestAndNewestFirst = evictable.stream()
                .filter(account -> pool == null || account.budget() == this)
                .map(Account::asVictim)
                .sorted(Comparator.comparing(Victim::isEvicted)
                        .thenComparingLong(Victim::bytes)
                        .thenComparingLong(Victim::rank)
                        .reversed())
                .toList();
        return ranked(ranked(largestAndNewestFirst, tenant -> pathOf(tenant, null)), tenant ->
                new Object[] {groupOf(tenant)});
    }

    /** Ranks accounts by what their share still holds when the accounts before them have been evicted. */
    private List<Victim> ranked(List<Victim> victims, Function<Tenant, Object[]> paths) {
        Map<Share, Long> left = new HashMap<>();
        List<Victim> ranked = new ArrayList<>();
        for (Victim victim : victims) {
            Share share = root;
            for (Object key : paths.apply(victim.account().tenant)) {
                share = share == null ? null : share.children.get(key);
            }
            if (share != null) {
                long rank = left.computeIfAbsent(share, FairBudget::heldBy);
                left.put(share, rank - victim.bytes());
                ranked.add(new Victim(victim.account(), victim.bytes(), victim.isEvicted(), rank));
            }
        }
        ranked.sort(Comparator.comparingLong(Victim::rank).reversed());
        return ranked;
    }

    /** The memory that a tenant or a connection holds. */
    private final class Share {
        final @Nullable Share parent;
        final Object key;
        final Map<Object, Share> children = new ConcurrentHashMap<>(2);
        final AtomicLong held = new AtomicLong();

        Share(@Nullable Share parent, Object key) {
            this.parent = parent;
            this.key = key;
        }

        Share enterChild(Object childKey, long bytes) {
            while (true) {
                // computeIfAbsent may take a lock even if the key is present.
                Share child = children.get(childKey);
                if (child == null) {
                    child = children.computeIfAbsent(childKey, absent -> new Share(this, absent));
                }
                long before = child.held.get();
                if (before == REMOVED) {
                    children.remove(childKey, child);
                } else if (child.held.compareAndSet(before, before + bytes)) {
                    child.countGuarantee(before, before + bytes);
                    return child;
                }
            }
        }

        /** The caller must hold bytes of this share, which keeps the share and its parents in the tree. */
        void add(long bytes) {
            long after = held.addAndGet(bytes);
            if (parent != null) {
                if (after == 0 && held.compareAndSet(0, REMOVED)) {
                    parent.children.remove(key, this);
                }
                parent.add(bytes);
                countGuarantee(after - bytes, after);
            }
        }

        private void countGuarantee(long before, long after) {
            if (minShareBytes > 0 && parent == root) {
                long guaranteed =
                        guaranteedBytes.addAndGet(Math.min(after, minShareBytes) - Math.min(before, minShareBytes));
                if (usedBytes() <= capacityBytes) {
                    guaranteedBytesBeforeOverdraft = guaranteed;
                }
            }
        }
    }

    /** The memory that one call, stream or response holds. A closed account accepts and ignores every charge. */
    public final class Account implements AutoCloseable {
        private final @Nullable Object connection;
        private final int hash = ThreadLocalRandom.current().nextInt();
        private volatile Tenant tenant;
        private volatile @Nullable Runnable eviction;

        /** The shares of the budget and of its pool; empty while the account holds nothing. */
        @GuardedBy("this")
        private List<Share> shares = List.of();

        @GuardedBy("this")
        private long heldBytes;

        /** Only orders the evictions. */
        @GuardedBy("this")
        private long heldSinceNanos;

        @GuardedBy("this")
        private boolean isEvicted;

        private volatile boolean isClosed;

        private Account(Tenant tenant, @Nullable Object connection) {
            this.tenant = tenant;
            this.connection = connection;
        }

        public Tenant tenant() {
            return tenant;
        }

        private FairBudget budget() {
            return FairBudget.this;
        }

        /** Charges for memory that is already in use, even if the charge exceeds the share. */
        public synchronized void charge(long bytes) {
            long change = isClosed ? 0 : Math.max(bytes, -heldBytes);
            if (change == 0) {
                return;
            }
            if (heldBytes == 0) {
                enterShares(change);
            } else {
                for (Share share : shares) {
                    share.add(change);
                }
            }
            heldBytes += change;
            if (isEvicted) {
                countEvicted(change);
            }
            if (heldBytes == 0) {
                shares = List.of();
                isEvicted = false;
                if (eviction != null) {
                    evictable.remove(this);
                }
            }
        }

        @GuardedBy("this")
        private void enterShares(long bytes) {
            Share own = enter(pathOf(tenant, connection), bytes);
            shares = pool == null ? List.of(own) : List.of(own, pool.enter(pathOf(tenant, null), bytes));
            if (eviction != null) {
                heldSinceNanos = System.nanoTime();
                evictable.add(this);
            }
        }

        public void release(long bytes) {
            charge(-bytes);
        }

        /** Charges some bytes if the share has room for them. */
        public boolean tryCharge(long bytes) {
            synchronized (bytes > MAX_CONCURRENT_CHARGE_BYTES ? lock : this) {
                if (isClosed || fits(bytes)) {
                    charge(bytes);
                    return true;
                }
            }
            onRejection.accept(tenant);
            return false;
        }

        private boolean fits(long bytes) {
            return hasRoom(pathOf(tenant, connection), bytes)
                    && (pool == null || pool.hasRoom(pathOf(tenant, null), bytes));
        }

        /** Whether the tenant or the connection holds more than its share. The excess of other tenants is ignored. */
        public boolean isOverdrawn() {
            return !fits(0);
        }

        /** Returns what the tenant holds of this budget, together with those that count as the same tenant. */
        public long tenantBytes() {
            return heldByGroupOf(tenant);
        }

        /**
         * Allows the eviction of this account. Call it before the first charge.
         *
         * @param action makes the owner release everything soon; runs on any thread, and must not block
         */
        public Account evictableBy(Runnable action) {
            eviction = action;
            return this;
        }

        /** Uses the eviction action of another account, for memory that the same action frees. */
        public Account evictableWith(Account other) {
            eviction = other.eviction;
            return this;
        }

        private synchronized Victim asVictim() {
            return new Victim(this, heldBytes, isEvicted, heldSinceNanos);
        }

        private synchronized Optional<Runnable> markEvicted() {
            if (isEvicted || heldBytes == 0 || eviction == null) {
                return Optional.empty();
            }
            isEvicted = true;
            countEvicted(heldBytes);
            return Optional.ofNullable(eviction);
        }

        private void countEvicted(long bytes) {
            evictedBytes.addAndGet(bytes);
            if (pool != null) {
                pool.evictedBytes.addAndGet(bytes);
            }
        }

        /** Reports that an eviction cannot free the memory of this account, so that others are evicted in its place. */
        public synchronized void stopEviction() {
            eviction = null;
            evictable.remove(this);
            countEvicted(isEvicted ? -heldBytes : 0);
            isEvicted = false;
        }

        /** Transfers the current and all future charges of this account to another tenant. */
        public synchronized void moveTo(Tenant other) {
            long bytes = heldBytes;
            boolean wasEvicted = isEvicted;
            release(bytes);
            tenant = other;
            isEvicted = wasEvicted;
            charge(bytes);
        }

        public boolean isClosed() {
            return isClosed;
        }

        /** The JVM's own hash code would inflate the monitor of each account, which costs more than all its charges. */
        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other;
        }

        /** Releases all that the account holds. */
        @Override
        public synchronized void close() {
            release(heldBytes);
            isClosed = true;
        }
    }
}
