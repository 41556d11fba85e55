package dev.pharos.kvstore.lease;

import dev.pharos.kvstore.lease.LeaseStore.LeaseCount;
import dev.pharos.kvstore.lease.LeaseStore.StoredLease;
import dev.pharos.wire.internal.Tenant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The granted leases in flat arrays, with a hash index by id.
 *
 * <p>Guarded by the lock of {@link LeaseStore}.
 */
final class LeaseTable extends SlotHashTable {
    private static final int MIN_SLOTS = 16;

    /** The heap that a lease uses here and in {@link LeaseDeadlines} when the arrays have just grown. */
    private static final long HEAP_BYTES_PER_LEASE = 96;

    private long[] ids = new long[MIN_SLOTS];
    /** 0 marks a free slot. */
    private long[] ttls = new long[MIN_SLOTS];

    private long[] remainings = new long[MIN_SLOTS];
    /** The slot of the lease's first attached key; in a free slot, the next free one. */
    private int[] firstKeys = new int[MIN_SLOTS];

    /** See {@link LeaseStore#attachedBytes}. */
    private long[] attachedBytes = new long[MIN_SLOTS];

    private @Nullable Owner[] owners = new Owner[MIN_SLOTS];
    private final Map<Tenant, Owner> ownersByTenant = new HashMap<>();

    /** Slots from this one on have never been used. */
    private int used;

    /** Random hash seed: clients choose the IDs, and without it they could choose many with the same hash. */
    private final long secret = ThreadLocalRandom.current().nextLong();

    private int firstFree = NONE;
    private int withKeys;

    @Override
    int hashOf(int slot) {
        return hash(ids[slot]);
    }

    /**
     * Deliberately not the size of the arrays: they grow in steps that would exceed any reserve, and they do not shrink
     * after leaked leases are revoked.
     */
    @Override
    long heapBytes() {
        return HEAP_BYTES_PER_LEASE * size();
    }

    private int hash(long id) {
        long mixed = (id ^ secret) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L;
        return (int) (mixed >>> 32);
    }

    int find(long id) {
        int cell = firstCell(hash(id));
        int slot = slotAt(cell);
        while (slot != NONE && ids[slot] != id) {
            cell = nextCell(cell);
            slot = slotAt(cell);
        }
        return slot;
    }

    int add(StoredLease lease) {
        int slot = firstFree;
        if (slot == NONE) {
            slot = used++;
            makeRoom(used);
        } else {
            firstFree = firstKeys[slot];
        }
        ids[slot] = lease.id();
        ttls[slot] = lease.ttlSeconds();
        remainings[slot] = lease.remainingSeconds();
        firstKeys[slot] = NONE;
        attachedBytes[slot] = 0;
        insertSlot(slot);
        return slot;
    }

    void remove(int slot) {
        removeSlot(slot);
        Owner owner = owners[slot];
        owners[slot] = null;
        if (owner != null && --owner.leases == 0) {
            ownersByTenant.remove(owner.tenant);
        }
        ttls[slot] = 0;
        firstKeys[slot] = firstFree;
        firstFree = slot;
    }

    /** Gives a lease its owner, unless it has one. */
    void assign(int slot, Tenant tenant) {
        if (owners[slot] == null) {
            Owner owner = ownersByTenant.computeIfAbsent(tenant, Owner::new);
            owner.leases++;
            owner.withKeys += firstKeys[slot] == NONE ? 0 : 1;
            owners[slot] = owner;
        }
    }

    String userOf(int slot) {
        Owner owner = owners[slot];
        return owner != null && owner.tenant.kind() == Tenant.Kind.USER ? owner.tenant.name() : "";
    }

    List<Long> withoutKeysOf(Tenant tenant, int max) {
        List<Long> found = new ArrayList<>();
        Owner owner = ownersByTenant.get(tenant);
        for (int slot = 0; owner != null && slot < used && found.size() < max; slot++) {
            if (owner.equals(owners[slot]) && firstKeys[slot] == NONE) {
                found.add(ids[slot]);
            }
        }
        return found;
    }

    int countWithoutKeys() {
        return size() - withKeys;
    }

    int countOf(Tenant tenant) {
        Owner owner = ownersByTenant.get(tenant);
        return owner == null ? 0 : owner.leases;
    }

    List<LeaseCount> countsByOwner() {
        return ownersByTenant.values().stream()
                .map(owner -> new LeaseCount(owner.tenant, owner.leases, owner.leases - owner.withKeys))
                .toList();
    }

    /** Returns the upper bound of the slots in use, exclusive. */
    int slotLimit() {
        return used;
    }

    boolean isLive(int slot) {
        return ttls[slot] != 0;
    }

    long id(int slot) {
        return ids[slot];
    }

    long ttlSeconds(int slot) {
        return ttls[slot];
    }

    long remainingSeconds(int slot) {
        return remainings[slot];
    }

    /**
     * Returns the TTL with which a new leader starts the lease: the remaining one of the last checkpoint, otherwise the
     * granted one.
     */
    long effectiveTtlSeconds(int slot) {
        return Math.min(remainings[slot] > 0 ? remainings[slot] : ttls[slot], LeaseStore.MAX_TTL_SECONDS);
    }

    void remainingSeconds(int slot, long seconds) {
        remainings[slot] = seconds;
    }

    long attachedBytes(int slot) {
        return attachedBytes[slot];
    }

    void addAttachedBytes(int slot, long bytes) {
        attachedBytes[slot] += bytes;
    }

    int firstKey(int slot) {
        return firstKeys[slot];
    }

    void firstKey(int slot, int key) {
        int change = (key == NONE ? 0 : 1) - (firstKeys[slot] == NONE ? 0 : 1);
        withKeys += change;
        Owner owner = owners[slot];
        if (owner != null) {
            owner.withKeys += change;
        }
        firstKeys[slot] = key;
    }

    StoredLease lease(int slot) {
        return new StoredLease(ids[slot], ttls[slot], remainings[slot]);
    }

    private void makeRoom(int slots) {
        if (slots > ids.length) {
            int length = grownLength(ids.length);
            ids = Arrays.copyOf(ids, length);
            ttls = Arrays.copyOf(ttls, length);
            remainings = Arrays.copyOf(remainings, length);
            firstKeys = Arrays.copyOf(firstKeys, length);
            attachedBytes = Arrays.copyOf(attachedBytes, length);
            owners = Arrays.copyOf(owners, length);
        }
    }

    /** A tenant, and the number of its leases. */
    private static final class Owner {
        final Tenant tenant;
        int leases;
        int withKeys;

        Owner(Tenant tenant) {
            this.tenant = tenant;
        }
    }
}
