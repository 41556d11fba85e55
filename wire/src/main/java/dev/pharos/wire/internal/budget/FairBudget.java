package dev.pharos.wire.internal.budget;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A memory budget that tenants share, so that the one that overdraws is refused and the others go on. Thread-safe.
 *
 * <p>An eighth is reserved for tenants that hold at most a thousandth. Of the rest, a tenant may hold three quarters of
 * what the others leave, or all of it with a single charge. So one tenant alone gets two thirds, and it takes more than
 * a hundred to leave nothing. The connections of a tenant divide its share by the same rule. Anonymous tenants together
 * count as one, and get a sixteenth at most.
 */
public final class FairBudget {
    private static final int RESERVE_DIVISOR = 8;
    private static final int SMALL_DIVISOR = 1024;
    private static final int ANONYMOUS_DIVISOR = 16;

    /** Guarded by {@code this}, like all shares and accounts. */
    private final Share root;

    private final Consumer<Tenant> onRefusal;

    public FairBudget(long capacityBytes) {
        this(capacityBytes, tenant -> {});
    }

    /** @param onRefusal is told of each charge that is refused; must not block */
    public FairBudget(long capacityBytes, Consumer<Tenant> onRefusal) {
        this.onRefusal = onRefusal;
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

    /** Opens an account for one of a tenant's connections, which any object can stand for. */
    public Account open(Tenant tenant, Object connection) {
        return new Account(tenant, connection);
    }

    public long capacityBytes() {
        return root.maxBytes;
    }

    /** Returns the largest single charge of a connection, while nothing else is charged. */
    public long maxChargeBytes() {
        long share = withoutReserve(root.maxBytes) / 4 * 3;
        return withoutReserve(share);
    }

    private static long withoutReserve(long bytes) {
        return bytes - bytes / RESERVE_DIVISOR;
    }

    public synchronized long usedBytes() {
        return root.heldBytes;
    }

    /** What a tenant or a connection holds. It exists only while that is more than nothing. */
    private static final class Share {
        final @Nullable Share parent;
        final Object key;
        final long maxBytes;
        final Map<Object, Share> children = new HashMap<>();
        long heldBytes;

        Share(@Nullable Share parent, Object key, long maxBytes) {
            this.parent = parent;
            this.key = key;
            this.maxBytes = maxBytes;
        }

        Share child(Object childKey, long childMaxBytes) {
            return children.computeIfAbsent(childKey, absent -> new Share(this, childKey, childMaxBytes));
        }

        long limit(boolean isFirstCharge) {
            if (parent == null) {
                return maxBytes;
            }
            long pool = parent.limit(false);
            long left = withoutReserve(pool) - (parent.heldBytes - heldBytes);
            return Math.min(maxBytes, Math.max(pool / SMALL_DIVISOR, isFirstCharge ? left : left - left / 4));
        }

        boolean hasRoom(long bytes) {
            return heldBytes + bytes <= limit(heldBytes == 0) && (parent == null || parent.hasRoom(bytes));
        }

        boolean isOverdrawn() {
            return parent != null && (heldBytes > limit(false) || parent.isOverdrawn());
        }

        void add(long bytes) {
            heldBytes += bytes;
            if (parent != null) {
                if (heldBytes == 0) {
                    parent.children.remove(key);
                }
                parent.add(bytes);
            }
        }
    }

    /** What one call, stream or response holds. After it is closed, it takes every charge and counts nothing. */
    public final class Account implements AutoCloseable {
        private final @Nullable Object connection;
        private volatile Tenant tenant;
        private @Nullable Share share;
        private long heldBytes;
        private boolean isClosed;

        private Account(Tenant tenant, @Nullable Object connection) {
            this.tenant = tenant;
            this.connection = connection;
        }

        public Tenant tenant() {
            return tenant;
        }

        /** The caller must {@link #add} something, if only 0, which removes the shares that stay empty. */
        private Share share() {
            if (share == null) {
                Share group = tenant.isAnonymous()
                        ? root.child(Tenant.Kind.ANONYMOUS, root.maxBytes / ANONYMOUS_DIVISOR)
                        : root;
                Share own = group.child(tenant, Long.MAX_VALUE);
                share = connection == null ? own : own.child(connection, Long.MAX_VALUE);
            }
            return share;
        }

        private void add(long bytes) {
            long counted = isClosed ? 0 : bytes;
            share().add(counted);
            heldBytes += counted;
            if (heldBytes == 0) {
                share = null;
            }
        }

        /** Charges some bytes if the share has room for them. */
        public boolean tryCharge(long bytes) {
            boolean hasRoom;
            synchronized (FairBudget.this) {
                hasRoom = isClosed || share().hasRoom(bytes);
                add(hasRoom ? bytes : 0);
            }
            if (!hasRoom) {
                onRefusal.accept(tenant);
            }
            return hasRoom;
        }

        /** Charges for something that exists already, also beyond the share. */
        public void charge(long bytes) {
            synchronized (FairBudget.this) {
                add(bytes);
            }
        }

        public void release(long bytes) {
            charge(-bytes);
        }

        /** Whether the tenant or the connection holds more than its share. What others overdraw doesn't count. */
        public boolean isOverdrawn() {
            synchronized (FairBudget.this) {
                boolean isOverdrawn = share().isOverdrawn();
                add(0);
                return isOverdrawn;
            }
        }

        /** Charges another tenant with all that the account holds, now and later. */
        public void moveTo(Tenant other) {
            synchronized (FairBudget.this) {
                long bytes = heldBytes;
                add(-bytes);
                tenant = other;
                add(bytes);
            }
        }

        public boolean isClosed() {
            synchronized (FairBudget.this) {
                return isClosed;
            }
        }

        /** Releases all that the account holds. */
        @Override
        public void close() {
            synchronized (FairBudget.this) {
                if (heldBytes != 0) {
                    add(-heldBytes);
                }
                isClosed = true;
            }
        }
    }
}
