package dev.pharos.wire.internal;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Decides which keys an undo writes back, for {@code pharos undo} and the console. It compares a range at a moment with
 * the same range now, so it needs none of the changes in between. Once a part of a plan is carried out, a new plan for
 * the same moment has just the rest.
 *
 * <p>The mistake is what happened after the moment, up to its <i>end</i>; keys that were written later stay. If nobody
 * names the end, it is the first revision that deleted a key, and keys that were deleted later come back, too. If none
 * was deleted, the mistake is the first change of each key. Keys with leases belong to running programs, and always
 * stay as they are.
 */
public final class UndoPlan {
    /** What happens to a key that differs. */
    public enum Action {
        RESTORE,
        REVERT,
        DELETE,
        LEAVE_LATER,
        LEAVE_NEW,
        LEAVE_LEASED;

        public boolean writes() {
            return this == RESTORE || this == REVERT || this == DELETE;
        }
    }

    /** What the user says about the mistake. */
    public enum Scope {
        /** Nothing. Keys that didn't exist at the moment stay. */
        GUESSED,
        /** Its end. Keys that it created are deleted. */
        NAMED,
        /** That all writes count, up to now. */
        EVERYTHING
    }

    /** A key that differs. A pair is the default instance where the key didn't exist. */
    public record Step(Action action, KeyValue then, KeyValue now) {
        public ByteString key() {
            return exists(then) ? then.getKey() : now.getKey();
        }
    }

    /** Reads the range in the past. */
    public interface Past {
        /** Returns its pairs in the order of their keys; nothing if that revision is compacted. */
        Optional<Iterable<KeyValue>> at(long revision);
    }

    /** The pairs of the range at a revision, in the order of their keys. They are read several times. */
    public record State(Iterable<KeyValue> pairs, long revision) {}

    private static final KeyValue NONE = KeyValue.getDefaultInstance();

    private final State then;
    private final State now;
    private final Past past;
    private final Scope scope;
    private final OptionalLong end;

    /** @param namedEnd the last revision of the mistake, for {@link Scope#NAMED}; the past must have it */
    public UndoPlan(State then, State now, Past past, Scope scope, long namedEnd) {
        this.then = then;
        this.now = now;
        this.past = past;
        this.scope = scope;
        this.end = switch (scope) {
            case GUESSED -> findDeletion();
            case NAMED -> OptionalLong.of(namedEnd);
            case EVERYTHING -> OptionalLong.of(now.revision());
        };
    }

    /** Returns the last revision of the mistake; nothing if it is the first change of each key. */
    public OptionalLong end() {
        return end;
    }

    private static boolean exists(KeyValue pair) {
        return pair.getCreateRevision() != 0;
    }

    /** Returns the moment itself if the deletion is compacted, so that every write since then counts as a later one. */
    private OptionalLong findDeletion() {
        if (!lacksKey(now.pairs())) {
            return OptionalLong.empty();
        }
        long complete = then.revision();
        long lacking = now.revision();
        boolean isKnown = true;
        while (lacking - complete > 1) {
            long middle = complete + (lacking - complete) / 2;
            Optional<Iterable<KeyValue>> pairs = past.at(middle);
            if (pairs.filter(this::lacksKey).isPresent()) {
                lacking = middle;
            } else {
                complete = middle;
                isKnown = pairs.isPresent();
            }
        }
        return OptionalLong.of(isKnown ? lacking : then.revision());
    }

    /** Returns whether a key of the moment was deleted before this later state, even if it exists again. */
    private boolean lacksKey(Iterable<KeyValue> later) {
        Cursor cursor = new Cursor(later);
        for (KeyValue old : then.pairs()) {
            if (old.getLease() == 0 && cursor.find(old.getKey()).getCreateRevision() != old.getCreateRevision()) {
                return true;
            }
        }
        return false;
    }

    /** Passes on the keys that differ, in order. */
    public void forEach(Consumer<Step> steps) {
        Cursor olds = new Cursor(then.pairs());
        Cursor currents = new Cursor(now.pairs());
        Cursor atEnd =
                new Cursor(scope == Scope.NAMED ? past.at(end.orElseThrow()).orElseThrow() : List.of());
        while (exists(olds.next) || exists(currents.next)) {
            boolean isOldFirst = exists(olds.next) && (!exists(currents.next) || olds.isBefore(currents.next.getKey()));
            ByteString key = (isOldFirst ? olds : currents).next.getKey();
            KeyValue old = olds.find(key);
            KeyValue current = currents.find(key);
            if (exists(old) != exists(current) || !old.getValue().equals(current.getValue())) {
                steps.accept(new Step(decide(old, current, atEnd.find(key)), old, current));
            }
        }
    }

    private Action decide(KeyValue old, KeyValue current, KeyValue atEnd) {
        if (old.getLease() != 0 || current.getLease() != 0) {
            return Action.LEAVE_LEASED;
        }
        if (!exists(current)) {
            return exists(atEnd) ? Action.LEAVE_LATER : Action.RESTORE;
        }
        if (!exists(old) && scope == Scope.GUESSED) {
            return Action.LEAVE_NEW;
        }
        boolean isMistake = end.isPresent()
                ? current.getModRevision() <= end.getAsLong()
                : current.getVersion() == old.getVersion() + 1;
        if (!isMistake) {
            return Action.LEAVE_LATER;
        }
        return exists(old) ? Action.REVERT : Action.DELETE;
    }

    /** Finds keys in pairs that are in order. */
    private static final class Cursor {
        private final Iterator<KeyValue> pairs;
        private KeyValue next = NONE;

        Cursor(Iterable<KeyValue> pairs) {
            this.pairs = pairs.iterator();
            take();
        }

        private KeyValue take() {
            KeyValue taken = next;
            next = pairs.hasNext() ? pairs.next() : NONE;
            return taken;
        }

        boolean isBefore(ByteString key) {
            return exists(next)
                    && ByteString.unsignedLexicographicalComparator().compare(next.getKey(), key) < 0;
        }

        /** Moves past a key, and returns its pair if there is one. */
        KeyValue find(ByteString key) {
            while (isBefore(key)) {
                take();
            }
            return next.getKey().equals(key) ? take() : NONE;
        }
    }
}
