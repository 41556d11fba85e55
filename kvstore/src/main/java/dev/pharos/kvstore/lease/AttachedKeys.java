package dev.pharos.kvstore.lease;

import dev.pharos.wire.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys attached to leases, in flat arrays. A key is attached to at most one lease; the keys of a lease form a
 * linked list.
 *
 * <p>Guarded by the lock of {@link LeaseStore}.
 */
final class AttachedKeys extends SlotHashTable {
    private static final int MIN_KEYS = 16;

    /** The size of a slot in all arrays. */
    private static final long SLOT_BYTES = 20;

    /** The heap that a key uses in addition to its bytes. */
    private static final long KEY_BYTES = 40;

    private static final int MIN_KEYS_TO_REMEMBER = 64;
    private static final int MAX_REMEMBERED = 1024;

    /** An application has two users while its credentials are rotated, and each is tested for reading and writing. */
    private static final int MAX_TESTS_PER_LEASE = 8;

    private final LeaseTable leases;

    /** For leases with many keys, the last tests that all of those keys pass. */
    private final Map<Integer, Deque<Predicate<Bytes>>> passedTests = new HashMap<>();

    /** Random hash seed: clients choose the keys, and without it they could choose many with the same hash. */
    private final long secret = ThreadLocalRandom.current().nextLong() | 1;

    private @Nullable Bytes[] keys = new @Nullable Bytes[MIN_KEYS];
    private int[] hashes = new int[MIN_KEYS];
    private int[] owners = new int[MIN_KEYS];
    private int[] nexts = new int[MIN_KEYS];
    private int[] previouses = new int[MIN_KEYS];

    /** The heap that the keys use. */
    private long keyBytes;

    private int used;
    private int firstFree = NONE;

    AttachedKeys(LeaseTable leases) {
        this.leases = leases;
    }

    @Override
    int hashOf(int slot) {
        return hashes[slot];
    }

    @Override
    long heapBytes() {
        return super.heapBytes() + SLOT_BYTES * hashes.length + keyBytes;
    }

    private int hash(Bytes key) {
        long hash = secret;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.byteAt(i)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return (int) hash;
    }

    /** Returns the slot of the lease that a key is attached to, or NONE. */
    int leaseOf(Bytes key) {
        int slot = find(key, hash(key));
        return slot == NONE ? NONE : owners[slot];
    }

    void attach(Bytes key, int lease) {
        int hash = hash(key);
        int slot = find(key, hash);
        if (slot != NONE) {
            if (owners[slot] != lease) {
                unlink(slot);
                link(slot, lease);
            }
            return;
        }
        slot = take();
        // Copies the key, because it may be a slice of a whole request that it would keep in memory.
        keys[slot] = key.compact();
        keyBytes += KEY_BYTES + key.length();
        hashes[slot] = hash;
        link(slot, lease);
        insertSlot(slot);
    }

    void detach(Bytes key) {
        int slot = find(key, hash(key));
        if (slot != NONE) {
            unlink(slot);
            free(slot);
        }
    }

    List<Bytes> keysOf(int lease) {
        List<Bytes> found = new ArrayList<>();
        for (int slot = leases.firstKey(lease); slot != NONE; slot = nexts[slot]) {
            found.add(key(slot));
        }
        return found;
    }

    boolean allMatch(int lease, Predicate<Bytes> test) {
        Deque<Predicate<Bytes>> known = passedTests.get(lease);
        if (known != null && known.contains(test)) {
            return true;
        }
        int count = 0;
        for (int slot = leases.firstKey(lease); slot != NONE; slot = nexts[slot]) {
            if (!test.test(key(slot))) {
                return false;
            }
            count++;
        }
        if (count >= MIN_KEYS_TO_REMEMBER) {
            remember(lease, test);
        }
        return true;
    }

    private void remember(int lease, Predicate<Bytes> test) {
        if (passedTests.size() == MAX_REMEMBERED) {
            passedTests.clear();
        }
        Deque<Predicate<Bytes>> tests = passedTests.computeIfAbsent(lease, first -> new ArrayDeque<>(2));
        tests.addFirst(test);
        if (tests.size() > MAX_TESTS_PER_LEASE) {
            tests.removeLast();
        }
    }

    void detachAll(int lease) {
        passedTests.remove(lease);
        int slot = leases.firstKey(lease);
        while (slot != NONE) {
            int next = nexts[slot];
            free(slot);
            slot = next;
        }
        leases.firstKey(lease, NONE);
    }

    private int find(Bytes key, int hash) {
        int cell = firstCell(hash);
        int slot = slotAt(cell);
        while (slot != NONE && !(hashes[slot] == hash && key(slot).equals(key))) {
            cell = nextCell(cell);
            slot = slotAt(cell);
        }
        return slot;
    }

    private Bytes key(int slot) {
        Bytes key = keys[slot];
        if (key == null) {
            throw new IllegalStateException("slot " + slot + " holds no key");
        }
        return key;
    }

    private int take() {
        int slot = firstFree;
        if (slot == NONE) {
            slot = used++;
            makeRoom(used);
        } else {
            firstFree = nexts[slot];
        }
        return slot;
    }

    private void free(int slot) {
        removeSlot(slot);
        keyBytes -= KEY_BYTES + key(slot).length();
        keys[slot] = null;
        nexts[slot] = firstFree;
        firstFree = slot;
    }

    private void link(int slot, int lease) {
        int first = leases.firstKey(lease);
        owners[slot] = lease;
        leases.addAttachedBytes(lease, LeaseStore.bytesOfChange(key(slot).length()));
        Deque<Predicate<Bytes>> tests = passedTests.isEmpty() ? null : passedTests.get(lease);
        if (tests != null) {
            tests.removeIf(test -> !test.test(key(slot)));
        }
        previouses[slot] = NONE;
        nexts[slot] = first;
        if (first != NONE) {
            previouses[first] = slot;
        }
        leases.firstKey(lease, slot);
    }

    private void unlink(int slot) {
        leases.addAttachedBytes(
                owners[slot], -LeaseStore.bytesOfChange(key(slot).length()));
        int next = nexts[slot];
        int previous = previouses[slot];
        if (next != NONE) {
            previouses[next] = previous;
        }
        if (previous == NONE) {
            leases.firstKey(owners[slot], next);
        } else {
            nexts[previous] = next;
        }
    }

    private void makeRoom(int slots) {
        if (slots > hashes.length) {
            int length = grownLength(hashes.length);
            keys = Arrays.copyOf(keys, length);
            hashes = Arrays.copyOf(hashes, length);
            owners = Arrays.copyOf(owners, length);
            nexts = Arrays.copyOf(nexts, length);
            previouses = Arrays.copyOf(previouses, length);
        }
    }
}
