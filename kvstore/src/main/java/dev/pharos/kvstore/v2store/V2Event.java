package dev.pharos.kvstore.v2store;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change of the v2 tree: the result of a write, and what watchers receive.
 *
 * @param node the node after the change; after a removal, it has no value
 * @param previous the node before the change; null if there was none
 * @param time when this member applied the change, in nanoseconds since 1970; the remaining TTLs refer to it
 */
public record V2Event(Action action, V2Node node, @Nullable V2Node previous, long time) {

    /** The kinds of changes, in the order of etcd's statistics. */
    public enum Action {
        SET("set"),
        DELETE("delete"),
        UPDATE("update"),
        CREATE("create"),
        COMPARE_AND_SWAP("compareAndSwap"),
        COMPARE_AND_DELETE("compareAndDelete"),
        EXPIRE("expire");

        private final String label;

        Action(String label) {
            this.label = label;
        }

        /** The name in JSON. */
        public String label() {
            return label;
        }

        public boolean isRemoval() {
            return this == DELETE || this == COMPARE_AND_DELETE || this == EXPIRE;
        }

        static Optional<Action> labelled(String label) {
            return Arrays.stream(values())
                    .filter(action -> action.label.equals(label))
                    .findAny();
        }
    }

    public long index() {
        return node.modifiedIndex();
    }

    /** Whether the node didn't exist before. */
    public boolean isCreation() {
        return previous == null;
    }

    boolean removesDirectory() {
        return action.isRemoval() && node.isDirectory();
    }

    /** About how much memory the event takes. */
    public int sizeBytes() {
        return node.sizeBytes() + (previous == null ? 0 : previous.sizeBytes());
    }

    /** Returns as much as is needed to find the watchers of the event. */
    V2Event withoutValues() {
        return new V2Event(action, node.with(ByteString.EMPTY, index(), V2Node.PERMANENT), null, time);
    }
}
