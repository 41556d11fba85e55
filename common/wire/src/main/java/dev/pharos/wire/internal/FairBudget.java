package dev.pharos.wire.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 * <p><b>State.</b> The shares form a tree: the budget, its tenants, their connections. A share exists only while it
 * holds something, so idle tenants cost nothing. One lock covers a pool and all its budgets, because a charge must be
 * added to both trees atomically. Eviction actions and rejection callbacks run without the lock.
 */
public final class FairBudget {
    private static final int RESERVE_DIVISOR = 8;
    private static final int SMALL_DIVISOR = 1024;
    private static final int ANONYMOUS_DIVISOR = 16;
    private static final int OVERDRAFT_DIVISOR = 32;

    /** Guards the shares and accounts of a pool and of all its budgets. */
    private final Object lock;

    private final @Nullable FairBudget pool;
    private final Share root;
    private final Consumer<Tenant> onRejection;

    /** The minimum share of each tenant of a pool; 0 for other budgets. */
    private final long minShareBytes;

    /** The accounts that hold memory and can free it, oldest first. A pool lists the accounts of all its budgets. */
    private final Set<Account> evictable = new LinkedHashSet<>();

    /** What all tenants hold within their minimum shares. */
    private long guaranteedBytes;

    /** The value of {@link #guaranteedBytes} when the pool was last within its capacity. */
    private long guaranteedBytesBeforeOverdraft;

    /** Creates a budget without a parent, for memory outside the heap or within a part of a memory plan. */
    public FairBudget(long capacityBytes) {
        this(null, capacityBytes, 0, tenant -> {});
    }

    public FairBudget(@Nullable FairBudget pool, long capacityBytes, long minShareBytes, Consumer<Tenant> onRejection) {
        this.lock = pool == null ? this : pool.lock;
        this.pool = pool;
        this.minShareBytes = minShareBytes;
        this.onRejection = onRejection;
        this.root = new Share(null, this, capacityBytes);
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
        return root.maxBytes;
    }

    public void resize(long capacityBytes) {
        root.maxBytes = capacityBytes;
    }

    /** Returns the largest single charge of a connection, while nothing else is charged. */
    public long maxChargeBytes() {
        long share = withoutReserve(root.maxBytes) / 4 * 3;
        return withoutReserve(share);
    }

    private static long withoutReserve(long bytes) {
        return bytes - bytes / RESERVE_DIVISOR;
    }

    public long usedBytes() {
        synchronized (lock) {
            return root.heldBytes;
        }
    }

    /**
     * Evicts accounts if more than a limit is charged, not counting the accounts that are being evicted already. It
     * frees an eighth of the limit more than necessary, so that the next charge doesn't cause another search. Tenants
     * that hold no more than their minimum are spared unless the capacity is exceeded.
     */
    public void evictDownTo(long limitBytes) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (lock) {
            if (root.remainingBytes() <= limitBytes) {
                return;
            }
            long goal = limitBytes - limitBytes / RESERVE_DIVISOR;
            for (Account account : inOrderOfEviction()) {
                boolean isSmall = groupOf(account.tenant).remainingBytes() <= minShareBytes;
                if (root.remainingBytes() <= (isSmall ? root.maxBytes : goal)) {
                    break;
                }
                actions.add(account.markEvicted());
            }
        }
        actions.forEach(FairBudget::evict);
    }

    /** The caller is often a timer, which an exception would stop. */
    private static void evict(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException failure) {
            System.getLogger(FairBudget.class.getName()).log(System.Logger.Level.DEBUG, "eviction failed", failure);
        }
    }

    private List<Account> inOrderOfEviction() {
        List<Account> largestFirst = new ArrayList<>(evictable);
        Collections.reverse(largestFirst);
        largestFirst.sort(Comparator.comparingLong(account -> -account.heldBytes));
        return ranked(ranked(largestFirst, this::shareOf), this::groupOf);
    }

    /** Orders accounts by what their share still holds when the accounts before them have been evicted. */
    private List<Account> ranked(List<Account> accounts, Function<Tenant, Share> shares) {
        record Ranked(Account account, long rank) {}
        Map<Share, Long> left = new HashMap<>();
        List<Ranked> ranked = new ArrayList<>();
        for (Account account : accounts) {
            Share share = shares.apply(account.tenant);
            long rank = left.computeIfAbsent(share, Share::remainingBytes);
            left.put(share, rank - account.heldBytes);
            ranked.add(new Ranked(account, rank));
        }
        ranked.sort(Comparator.comparingLong(each -> -each.rank()));
        return ranked.stream().map(Ranked::account).toList();
    }

    /** Returns the share that competes with those of the other tenants. */
    private Share groupOf(Tenant tenant) {
        return root.child(isGrouped(tenant) ? tenant.kind() : tenant);
    }

    private static boolean isGrouped(Tenant tenant) {
        return tenant.isAnonymous() || tenant.kind() == Tenant.Kind.UNIDENTIFIED;
    }

    /** The caller must call {@link Share#add} on the result, even with 0, so that an empty share is removed. */
    private Share shareOf(Tenant tenant) {
        return isGrouped(tenant) ? groupOf(tenant).child(tenant) : groupOf(tenant);
    }

    /** The memory that a tenant or a connection holds. A share exists only while it is not empty. */
    private final class Share {
        final @Nullable Share parent;
        final Object key;
        final Map<Object, Share> children = new HashMap<>();
        volatile long maxBytes;
        long heldBytes;

        /** The part of the held bytes that is about to be freed. */
        long evictedBytes;

        Share(@Nullable Share parent, Object key, long maxBytes) {
            this.parent = parent;
            this.key = key;
            this.maxBytes = maxBytes;
        }

        Share child(Object childKey) {
            return children.computeIfAbsent(childKey, absent -> new Share(this, childKey, Long.MAX_VALUE));
        }

        long remainingBytes() {
            return heldBytes - evictedBytes;
        }

        long limit(boolean isFirstCharge) {
            if (parent == null) {
                return maxBytes;
            }
            long all = parent.limit(false);
            long left = withoutReserve(all) - (parent.heldBytes - heldBytes);
            long least = all / SMALL_DIVISOR;
            if (hasMinimum()) {
                least = Math.max(minShareBytes, (all - all / 32 - (parent.heldBytes - heldBytes)) / 4);
            }
            long limit = Math.max(least, isFirstCharge ? left : left - left / 4);
            return key == Tenant.Kind.ANONYMOUS ? Math.min(limit, all / ANONYMOUS_DIVISOR) : limit;
        }

        boolean hasRoom(long bytes) {
            return heldBytes + bytes <= limit(heldBytes == 0)
                    && (parent == null || parent.hasRoom(bytes) || fitsInMinimum(bytes));
        }

        /** If small tenants fill the pool themselves, an overdraft would only evict one of them for another. */
        private boolean fitsInMinimum(long bytes) {
            long all = root.maxBytes;
            long limit = Math.min(withoutReserve(all), guaranteedBytesBeforeOverdraft + all / OVERDRAFT_DIVISOR);
            return hasMinimum() && heldBytes + bytes <= minShareBytes && guaranteedBytes + bytes <= limit;
        }

        private boolean hasMinimum() {
            return parent == root && minShareBytes > 0;
        }

        boolean isOverdrawn() {
            return parent != null && (heldBytes > limit(false) || parent.isOverdrawn());
        }

        void add(long bytes, long evicted) {
            if (hasMinimum()) {
                guaranteedBytes += Math.min(heldBytes + bytes, minShareBytes) - Math.min(heldBytes, minShareBytes);
            }
            heldBytes += bytes;
            evictedBytes += evicted;
            if (parent != null) {
                if (heldBytes == 0) {
                    parent.children.remove(key);
                }
                parent.add(bytes, evicted);
            } else if (heldBytes <= maxBytes) {
                guaranteedBytesBeforeOverdraft = guaranteedBytes;
            }
        }
    }

    /** The memory that one call, stream or response holds. A closed account accepts and ignores every charge. */
    public final class Account implements AutoCloseable {
        private final @Nullable Object connection;
        private volatile Tenant tenant;
        private volatile @Nullable Runnable eviction;
        private @Nullable Share share;
        private @Nullable Share shareOfPool;
        private long heldBytes;
        private boolean isListed;
        private boolean isEvicted;
        private boolean isClosed;

        private Account(Tenant tenant, @Nullable Object connection) {
            this.tenant = tenant;
            this.connection = connection;
        }

        public Tenant tenant() {
            return tenant;
        }

        /** The caller must then call {@link #add}, even with 0, so that empty shares are removed. */
        private Share share() {
            if (share == null) {
                share = connection == null ? shareOf(tenant) : shareOf(tenant).child(connection);
                shareOfPool = pool == null ? null : pool.shareOf(tenant);
            }
            return share;
        }

        private void add(long bytes) {
            long counted = isClosed ? 0 : bytes;
            addToShares(counted, isEvicted ? counted : 0);
            heldBytes += counted;
            if (heldBytes == 0) {
                share = null;
                shareOfPool = null;
                isEvicted = false;
            }
            setListed(heldBytes > 0 && eviction != null && !isEvicted);
        }

        private void addToShares(long bytes, long evicted) {
            share().add(bytes, evicted);
            if (shareOfPool != null) {
                shareOfPool.add(bytes, evicted);
            }
        }

        private void setListed(boolean listed) {
            if (listed != isListed) {
                isListed = listed;
                for (FairBudget budget = FairBudget.this; budget != null; budget = budget.pool) {
                    boolean unused = listed ? budget.evictable.add(this) : budget.evictable.remove(this);
                }
            }
        }

        private Runnable markEvicted() {
            isEvicted = true;
            setListed(false);
            addToShares(0, heldBytes);
            return Objects.requireNonNull(eviction);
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

        /** Reports that an eviction cannot free the memory of this account, so that others are evicted in its place. */
        public void stopEviction() {
            synchronized (lock) {
                eviction = null;
                addToShares(0, isEvicted ? -heldBytes : 0);
                isEvicted = false;
                add(0);
            }
        }

        /** Charges some bytes if the share has room for them. */
        public boolean tryCharge(long bytes) {
            boolean hasRoom;
            synchronized (lock) {
                hasRoom = isClosed || (share().hasRoom(bytes) && (shareOfPool == null || shareOfPool.hasRoom(bytes)));
                add(hasRoom ? bytes : 0);
            }
            if (!hasRoom) {
                onRejection.accept(tenant);
            }
            return hasRoom;
        }

        /** Charges for memory that is already in use, even if the charge exceeds the share. */
        public void charge(long bytes) {
            synchronized (lock) {
                add(bytes);
            }
        }

        public void release(long bytes) {
            charge(-bytes);
        }

        /** Whether the tenant or the connection holds more than its share. The excess of other tenants is ignored. */
        public boolean isOverdrawn() {
            synchronized (lock) {
                boolean isOverdrawn = share().isOverdrawn() || (shareOfPool != null && shareOfPool.isOverdrawn());
                add(0);
                return isOverdrawn;
            }
        }

        /** Returns what the tenant holds of this budget, together with those that count as the same tenant. */
        public long tenantBytes() {
            synchronized (lock) {
                Share group = groupOf(tenant);
                // Removes the share again if it is empty.
                group.add(0, 0);
                return group.heldBytes;
            }
        }

        /** Transfers the current and all future charges of this account to another tenant. */
        public void moveTo(Tenant other) {
            synchronized (lock) {
                long bytes = heldBytes;
                boolean wasEvicted = isEvicted;
                add(-bytes);
                tenant = other;
                isEvicted = wasEvicted;
                add(bytes);
            }
        }

        public boolean isClosed() {
            synchronized (lock) {
                return isClosed;
            }
        }

        /** Releases all that the account holds. */
        @Override
        public void close() {
            synchronized (lock) {
                if (heldBytes != 0) {
                    add(-heldBytes);
                }
                isClosed = true;
            }
        }
    }
}
