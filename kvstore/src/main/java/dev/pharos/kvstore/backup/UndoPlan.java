package dev.pharos.kvstore.backup;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.RecipeKeys;
import dev.pharos.formats.internal.RecipeKeys.LossDetector;
import dev.pharos.formats.internal.RecipeKeys.Role;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Decides what an undo does with each key, for {@code pharos undo} and the console.
 *
 * <p>An undo reverts a <i>change</i>: one revision, several, or everything after a moment. Each key of the change gets
 * the state that it had before the change, and all other keys stay unchanged. A key that already has that state needs
 * no step, so the plan of an interrupted undo contains only the remaining steps.
 *
 * <p>The {@linkplain RecipeKeys keys of recipes} are left alone, because reverting them would repeat finished jobs and
 * issue numbers twice. The exception is content that the change itself destroyed, and that has not been used since.
 *
 * @param before the pairs just before the change, in the order of their keys
 * @param now the present pairs, in the order of their keys
 */
public record UndoPlan(Iterable<KeyValue> before, Iterable<KeyValue> now, Change change) {
    private static final KeyValue NONE = KeyValue.getDefaultInstance();
    private static final int MIN_WRITES_OF_COUNTER = 10;
    private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    /** What happens to a key. */
    public enum Action {
        /** The key is created again. */
        RESTORE,
        /** The key gets its old value. */
        REVERT,
        /** The change created the key, so it is deleted. */
        DELETE,
        /** The change created and deleted the key, so there is no earlier value to restore. */
        STAYS_DELETED,
        /** The key was written or deleted after the change, and stays as it is. */
        CONFLICT,
        /** The key had or has a lease. It belongs to a running application, and stays as it is. */
        LEASED,
        /** The key is a message of a topic. Its revision is its offset, so all groups would receive it again. */
        MESSAGE;

        public boolean writes() {
            return this == RESTORE || this == REVERT || this == DELETE;
        }
    }

    /**
     * The keys that a change affected.
     *
     * @param includes tests whether the change wrote or deleted a key
     * @param isWrittenLater tests whether something else wrote or deleted a key afterwards
     * @param deletedKeys the keys that the change deleted, as far as they are known
     * @param content the keys of recipes that may be reverted, because no recipe made this change
     * @param overwrites whether later writes are discarded
     */
    public record Change(
            Predicate<ByteString> includes,
            Predicate<ByteString> isWrittenLater,
            Set<ByteString> deletedKeys,
            Set<ByteString> content,
            boolean overwrites) {
        /** Returns the change that consists of everything up to now. */
        public static Change everything(Set<ByteString> deletedKeys) {
            return new Change(key -> true, key -> false, deletedKeys, Set.of(), false);
        }

        /** Returns the change of one revision from the states of a range before and after it. */
        public static Change ofRevision(
                KeyRange range,
                Iterable<KeyValue> earlier,
                Iterable<KeyValue> later,
                Predicate<ByteString> isWrittenLater) {
            Set<ByteString> changed = new HashSet<>();
            LossDetector detector = lossDetectorFor(range);
            compare(earlier, later, (key, old, current) -> {
                if (!isSame(old, current)) {
                    changed.add(key);
                    detector.add(key.toStringUtf8(), !exists(current));
                }
            });
            return new Change(
                    changed::contains, isWrittenLater, Set.of(), detector.isLoss() ? changed : Set.of(), false);
        }

        /** Returns the same change, but lets the undo overwrite later writes to its keys. */
        public Change ignoringLaterWrites() {
            return new Change(includes, isWrittenLater, deletedKeys, content, true);
        }
    }

    /** An affected key. A pair is the default instance where the key did not exist. */
    public record Step(Action action, ByteString key, KeyValue before, KeyValue now) {}

    /** Returns the keys whose existence, value or lease differs between two states. */
    public static Set<ByteString> differences(Iterable<KeyValue> earlier, Iterable<KeyValue> later) {
        Set<ByteString> keys = new HashSet<>();
        compare(earlier, later, (key, old, current) -> {
            if (!isSame(old, current)) {
                keys.add(key);
            }
        });
        return keys;
    }

    /** Returns whether a key has the same existence, value and lease in two states. */
    public static boolean isSame(KeyValue one, KeyValue other) {
        return exists(one) == exists(other)
                && one.getValue().equals(other.getValue())
                && one.getLease() == other.getLease();
    }

    public static boolean exists(KeyValue pair) {
        return pair.getCreateRevision() != 0;
    }

    /** Passes each step to the consumer. Each call reads both states again, and keeps no values in memory. */
    public void forEach(Consumer<Step> steps) {
        forEach(steps, key -> {});
    }

    /** Also passes on the differing items, messages and counters that the undo leaves alone. */
    public void forEach(Consumer<Step> steps, Consumer<ByteString> skippedContent) {
        SortedSet<ByteString> inNeitherState = new TreeSet<>(KEY_ORDER);
        inNeitherState.addAll(change.deletedKeys());
        compare(before, now, (key, old, current) -> {
            inNeitherState.remove(key);
            if (change.includes().test(key) && !isSame(old, current)) {
                Role role = roleOf(exists(old) ? old : current);
                if (role == Role.DATA
                        ? !looksLikeCounter(old, current)
                        : role == Role.CONTENT && mayRevertContent(key, old, current)) {
                    steps.accept(new Step(decide(key, old, current), key, old, current));
                } else if (role != Role.BOOKKEEPING) {
                    skippedContent.accept(key);
                }
            }
        });
        inNeitherState.stream()
                .filter(key -> change.overwrites() || !change.isWrittenLater().test(key))
                .forEach(key -> steps.accept(new Step(Action.STAYS_DELETED, key, NONE, NONE)));
    }

    /**
     * Content is never deleted, and a counter never lowered. Once a recipe has used a key again, only raising a counter
     * is safe. A segment without its messages would lead consumers away from the segment of the running publishers.
     */
    private boolean mayRevertContent(ByteString key, KeyValue old, KeyValue current) {
        String name = key.toStringUtf8();
        if (!change.content().contains(key) || !exists(old) || RecipeKeys.isSegment(name)) {
            return false;
        }
        return change.isWrittenLater().test(key)
                ? RecipeKeys.isOwnedCounter(name) && isLower(current, old)
                : !exists(current) || !isLower(old, current);
    }

    /**
     * Under a name that the application chose, only its many writes show that a growing number is a counter or an
     * offset.
     */
    private static boolean looksLikeCounter(KeyValue old, KeyValue current) {
        long writes =
                current.getVersion() - (old.getCreateRevision() == current.getCreateRevision() ? old.getVersion() : 0);
        return writes >= MIN_WRITES_OF_COUNTER && isLower(old, current);
    }

    /** Returns whether both values are integers, and the first is lower. A missing key counts as zero. */
    private static boolean isLower(KeyValue one, KeyValue other) {
        Long first = exists(one) ? Longs.tryParse(one.getValue().toStringUtf8()) : Long.valueOf(0);
        Long second = exists(other) ? Longs.tryParse(other.getValue().toStringUtf8()) : Long.valueOf(0);
        return first != null && second != null && first < second;
    }

    /** Returns a detector for one revision, of which only the changes in a prefix are known. */
    public static LossDetector lossDetectorFor(KeyRange prefix) {
        return new LossDetector(recipe -> prefix.contains(Bytes.fromUtf8(recipe)));
    }

    public static Role roleOf(KeyValue pair) {
        return RecipeKeys.roleOf(pair.getKey().toStringUtf8(), pair.getLease());
    }

    private interface PairVisitor {
        void visit(ByteString key, KeyValue old, KeyValue current);
    }

    /** Visits each key of either state, in order. */
    private static void compare(Iterable<KeyValue> earlier, Iterable<KeyValue> later, PairVisitor visitor) {
        Cursor olds = new Cursor(earlier);
        Cursor currents = new Cursor(later);
        while (exists(olds.next) || exists(currents.next)) {
            ByteString key = (olds.isAhead(currents) ? olds : currents).next.getKey();
            visitor.visit(key, olds.take(key), currents.take(key));
        }
    }

    private Action decide(ByteString key, KeyValue old, KeyValue current) {
        if (old.getLease() != 0 || current.getLease() != 0) {
            return Action.LEASED;
        }
        if (RecipeKeys.isMessage(key.toStringUtf8()) && exists(old)) {
            return Action.MESSAGE;
        }
        if (change.isWrittenLater().test(key) && !change.overwrites()) {
            return Action.CONFLICT;
        }
        if (!exists(current)) {
            return Action.RESTORE;
        }
        return exists(old) ? Action.REVERT : Action.DELETE;
    }

    /** Reads the pairs of one state. */
    private static final class Cursor {
        private final Iterator<KeyValue> pairs;
        private KeyValue next;

        Cursor(Iterable<KeyValue> state) {
            pairs = state.iterator();
            next = pairs.hasNext() ? pairs.next() : NONE;
        }

        /** Returns whether the next key of this cursor comes first. */
        boolean isAhead(Cursor other) {
            return exists(next) && (!exists(other.next) || KEY_ORDER.compare(next.getKey(), other.next.getKey()) < 0);
        }

        /** Returns the next pair and moves past it, if it has this key. */
        KeyValue take(ByteString key) {
            if (!next.getKey().equals(key)) {
                return NONE;
            }
            KeyValue taken = next;
            next = pairs.hasNext() ? pairs.next() : NONE;
            return taken;
        }
    }
}
