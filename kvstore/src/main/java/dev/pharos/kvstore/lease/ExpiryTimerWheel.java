package dev.pharos.kvstore.lease;

import java.util.Arrays;

/**
 * A hierarchical timer wheel with the expiry of each lease, for one term of the leader. It consists of flat arrays: 4
 * levels with 256 buckets each. A bucket of the lowest level covers a tick of 100 ms, and a bucket of a higher level
 * covers a full turn of the level below.
 *
 * <p>To postpone an expiry, only the new time is stored: when the old bucket fires, it moves the slot to the right one.
 * To bring an expiry forward, the slot is moved at once. Expired slots stay in a queue, in the order of their expiry,
 * until they are removed.
 *
 * <p>Times are nanoseconds since the wheel was created. Guarded by the lock of {@link LeaseStore}.
 */
final class ExpiryTimerWheel {
    static final long TICK_NANOS = 100_000_000;
    private static final int LEVELS = 4;
    private static final int BITS = 8;
    private static final int BUCKETS = 1 << BITS;
    private static final long HORIZON_TICKS = 1L << (LEVELS * BITS);

    private static final int EXPIRED = LEVELS * BUCKETS;
    private static final int TAKEN = EXPIRED + 1;
    private static final int FIRING = TAKEN + 1;
    private static final int LISTS = FIRING + 1;

    /** An entry of {@link #sortBuffer} holds the slot in its low bits, and the time within the tick above them. */
    private static final int SLOT_BITS = 32;

    private final SlotLinkedLists lists;
    private long[] expiries;
    /** The last tick that has fired. */
    private long tick;

    private long[] sortBuffer = new long[16];

    ExpiryTimerWheel(int slots) {
        this.lists = new SlotLinkedLists(LISTS, slots);
        this.expiries = new long[slots];
    }

    long expiry(int slot) {
        return expiries[slot];
    }

    /** Sets the expiry of a slot, which may be earlier than before. */
    void schedule(int slot, long expiry) {
        ensureCapacity(slot + 1);
        expiries[slot] = expiry;
        place(slot, tick + 1);
    }

    /** Postpones or brings forward the expiry of a slot that is in the wheel and hasn't expired. */
    void renew(int slot, long expiry) {
        if (expiry < expiries[slot]) {
            schedule(slot, expiry);
        } else {
            expiries[slot] = expiry;
        }
    }

    void remove(int slot) {
        lists.remove(slot);
    }

    /**
     * Returns the next expired slots, at most {@code max}, in the order of their expiry. They stay expired, but are
     * only returned again after {@link #putBack}.
     */
    int[] pollExpired(long now, int max) {
        int[] taken = new int[Math.min(max, 1024)];
        int count = 0;
        while (count < max) {
            int slot = lists.first(EXPIRED);
            if (slot != SlotLinkedLists.NONE) {
                lists.append(TAKEN, slot);
                if (count == taken.length) {
                    taken = Arrays.copyOf(taken, Math.min(max, 2 * count));
                }
                taken[count++] = slot;
            } else if (tick < now / TICK_NANOS) {
                advance();
            } else {
                break;
            }
        }
        return Arrays.copyOf(taken, count);
    }

    /** Returns a taken slot to the front of the queue of expired slots. */
    void putBack(int slot) {
        lists.prepend(EXPIRED, slot);
    }

    private void advance() {
        tick++;
        for (int level = 1; level < LEVELS && (tick & ((1L << (level * BITS)) - 1)) == 0; level++) {
            lists.moveAll(bucket(level, tick), FIRING);
            for (int slot = lists.first(FIRING); slot != SlotLinkedLists.NONE; slot = lists.first(FIRING)) {
                place(slot, tick);
            }
        }
        fire();
    }

    private void fire() {
        lists.moveAll(bucket(0, tick), FIRING);
        long tickEnd = tick * TICK_NANOS;
        int count = 0;
        for (int slot = lists.first(FIRING); slot != SlotLinkedLists.NONE; slot = lists.first(FIRING)) {
            if (expiries[slot] > tickEnd) {
                place(slot, tick + 1);
            } else {
                lists.remove(slot);
                count = addToSortBuffer(slot, count);
            }
        }
        Arrays.sort(sortBuffer, 0, count);
        for (int i = 0; i < count; i++) {
            lists.append(EXPIRED, (int) sortBuffer[i]);
        }
    }

    private int addToSortBuffer(int slot, int count) {
        if (count == sortBuffer.length) {
            sortBuffer = Arrays.copyOf(sortBuffer, 2 * count);
        }
        long withinTick = Math.max(0, expiries[slot] - (tick - 1) * TICK_NANOS);
        sortBuffer[count] = withinTick << SLOT_BITS | slot;
        return count + 1;
    }

    /** Puts the slot into the bucket that fires at or next after its expiry, but not before the given tick. */
    private void place(int slot, long earliestTick) {
        long expiryTick = expiries[slot] / TICK_NANOS + (expiries[slot] % TICK_NANOS > 0 ? 1 : 0);
        long target = Math.max(earliestTick, Math.min(expiryTick, tick + HORIZON_TICKS - 1));
        int level = 0;
        for (long distance = (target - tick) >> BITS; distance > 0; distance >>= BITS) {
            level++;
        }
        lists.append(bucket(level, target), slot);
    }

    private static int bucket(int level, long tick) {
        return level * BUCKETS + ((int) (tick >> (level * BITS)) & (BUCKETS - 1));
    }

    private void ensureCapacity(int slots) {
        if (slots > expiries.length) {
            expiries = Arrays.copyOf(expiries, Math.max(slots, SlotHashTable.grownLength(expiries.length)));
            lists.ensureCapacity(expiries.length);
        }
    }

    /**
     * A fixed number of doubly linked lists; each slot is in at most one of them. All operations take constant time,
     * except growing.
     *
     * <p>Guarded by the lock of {@link LeaseStore}.
     */
    private static final class SlotLinkedLists {
        static final int NONE = -1;

        /**
         * The list heads are the first nodes, followed by the slots. The lists are circular: a single node points to
         * itself.
         */
        private final int lists;

        private int[] nexts;
        private int[] previouses;

        SlotLinkedLists(int lists, int slots) {
            this.lists = lists;
            this.nexts = new int[lists + slots];
            this.previouses = new int[lists + slots];
            isolate(0);
        }

        void ensureCapacity(int slots) {
            int old = nexts.length;
            if (lists + slots > old) {
                int length = lists + Math.max(slots, SlotHashTable.grownLength(old - lists));
                nexts = Arrays.copyOf(nexts, length);
                previouses = Arrays.copyOf(previouses, length);
                isolate(old);
            }
        }

        private void isolate(int from) {
            for (int node = from; node < nexts.length; node++) {
                nexts[node] = node;
                previouses[node] = node;
            }
        }

        /** Returns the first slot of a list, or NONE if it is empty. */
        int first(int list) {
            int next = nexts[list];
            return next == list ? NONE : next - lists;
        }

        /** Moves the slot to the end of a list. */
        void append(int list, int slot) {
            remove(slot);
            link(lists + slot, previouses[list], list);
        }

        /** Moves the slot to the front of a list. */
        void prepend(int list, int slot) {
            remove(slot);
            link(lists + slot, list, nexts[list]);
        }

        void remove(int slot) {
            int node = lists + slot;
            nexts[previouses[node]] = nexts[node];
            previouses[nexts[node]] = previouses[node];
            nexts[node] = node;
            previouses[node] = node;
        }

        /** Moves all slots to another list, which must be empty. */
        void moveAll(int from, int to) {
            if (nexts[from] != from) {
                int first = nexts[from];
                int last = previouses[from];
                nexts[from] = from;
                previouses[from] = from;
                nexts[to] = first;
                previouses[to] = last;
                previouses[first] = to;
                nexts[last] = to;
            }
        }

        private void link(int node, int previous, int next) {
            nexts[node] = next;
            previouses[node] = previous;
            nexts[previous] = node;
            previouses[next] = node;
        }
    }
}
