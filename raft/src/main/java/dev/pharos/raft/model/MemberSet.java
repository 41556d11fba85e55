package dev.pharos.raft.model;

import java.util.Arrays;
import java.util.stream.Collectors;

/** An immutable set of member ids in ascending unsigned order. It uses an array, because groups are small. */
public final class MemberSet {
    public static final MemberSet EMPTY = new MemberSet(new long[0]);

    private final long[] ids;

    private MemberSet(long[] ids) {
        this.ids = ids;
    }

    public static MemberSet of(long... members) {
        MemberSet set = EMPTY;
        for (long member : members) {
            set = set.with(member);
        }
        return set;
    }

    public int size() {
        return ids.length;
    }

    public boolean isEmpty() {
        return ids.length == 0;
    }

    /** Returns the member at this position, in ascending order. */
    public long get(int position) {
        return ids[position];
    }

    /** Returns the next larger member, or the smallest one after the largest. The set must not be empty. */
    public long after(long member) {
        for (long id : ids) {
            if (Long.compareUnsigned(id, member) > 0) {
                return id;
            }
        }
        return ids[0];
    }

    public boolean contains(long member) {
        for (long id : ids) {
            if (id == member) {
                return true;
            }
        }
        return false;
    }

    public MemberSet with(long member) {
        if (contains(member)) {
            return this;
        }
        int position = 0;
        while (position < ids.length && Long.compareUnsigned(ids[position], member) < 0) {
            position++;
        }
        long[] grown = new long[ids.length + 1];
        System.arraycopy(ids, 0, grown, 0, position);
        grown[position] = member;
        System.arraycopy(ids, position, grown, position + 1, ids.length - position);
        return new MemberSet(grown);
    }

    public MemberSet without(long member) {
        if (!contains(member)) {
            return this;
        }
        return new MemberSet(Arrays.stream(ids).filter(id -> id != member).toArray());
    }

    public MemberSet union(MemberSet other) {
        MemberSet all = this;
        for (long member : other.ids) {
            all = all.with(member);
        }
        return all;
    }

    public long[] toArray() {
        return ids.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MemberSet that && Arrays.equals(ids, that.ids);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(ids);
    }

    @Override
    public String toString() {
        return Arrays.stream(ids).mapToObj(Long::toUnsignedString).collect(Collectors.joining(" ", "(", ")"));
    }
}
