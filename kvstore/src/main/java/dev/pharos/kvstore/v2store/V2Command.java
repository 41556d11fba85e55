package dev.pharos.kvstore.v2store;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.v2store.V2Event.Action;
import dev.pharos.kvstore.v2store.V2Exception.Code;
import dev.pharos.wire.proto.etcdserverpb.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One write of the v2 API, with etcd's order of checks. A write that throws a {@link V2Exception} has changed
 * nothing; any other takes one index. Owned by the apply thread.
 */
final class V2Command {

    /** The first moment of the year 2000. A new node with an earlier expiration is permanent. */
    private static final long MIN_EXPIRATION = 946_684_800_000_000_000L;

    private static final int IN_ORDER_DIGITS = 20;
    private static final int MAX_QUOTED_BYTES = 1024;

    private final StagedTree tree;
    private final Request request;
    private final V2Path path;
    private final long time;
    private long index;

    /** @param index the index of the last change */
    V2Command(StagedTree tree, Request request, long index, long time) {
        this.tree = tree;
        this.request = request;
        this.path = V2Path.of(request.getPathBytes());
        this.index = index;
        this.time = time;
    }

    /** Returns what a log entry asks for; empty for reads, and for methods that etcd does not support either. */
    static Optional<Action> actionOf(Request request) {
        boolean compares =
                request.getPrevIndex() != 0 || !request.getPrevValueBytes().isEmpty();
        return Optional.ofNullable(
                switch (request.getMethod()) {
                    case "PUT" -> actionOfPut(request, compares);
                    case "POST" -> Action.CREATE;
                    case "DELETE" -> compares ? Action.COMPARE_AND_DELETE : Action.DELETE;
                    case "SYNC" -> Action.EXPIRE;
                    default -> null;
                });
    }

    private static Action actionOfPut(Request request, boolean compares) {
        if (request.hasPrevExist() && !request.getPrevExist()) {
            return Action.CREATE;
        }
        if (compares) {
            return Action.COMPARE_AND_SWAP;
        }
        return request.hasPrevExist() ? Action.UPDATE : Action.SET;
    }

    /**
     * Passes each change to the consumer: one, or any number for {@link Action#EXPIRE}.
     *
     * @return the last change
     */
    Optional<V2Event> execute(Action action, long maxExpiredBytes, Consumer<V2Event> changes) {
        Function<V2Event, Optional<V2Event>> report = event -> {
            changes.accept(event);
            return Optional.of(event);
        };
        return switch (action) {
            case SET -> report.apply(set());
            case CREATE -> report.apply(create(request.getMethod().equals("POST") ? nextInOrder() : path));
            case UPDATE -> report.apply(update());
            case COMPARE_AND_SWAP -> report.apply(replace(action, compare(requireWritable(path))));
            case DELETE -> report.apply(delete());
            case COMPARE_AND_DELETE -> report.apply(remove(action, compare(path)));
            case EXPIRE -> tree.expire(request.getTime(), maxExpiredBytes, node -> report.apply(remove(action, node)));
        };
    }

    /** Returns the error for a node that doesn't exist. It names the first component that is missing or a key. */
    static V2Exception notFound(V2Path path, Function<V2Path, @Nullable V2Node> nodes, long index) {
        V2Path missing = path;
        V2Node above;
        while ((above = nodes.apply(missing.parent())) == null) {
            missing = missing.parent();
        }
        return above.isDirectory()
                ? new V2Exception(Code.KEY_NOT_FOUND, missing, index)
                : new V2Exception(Code.NOT_A_DIRECTORY, above.path(), index);
    }

    private V2Node require(V2Path wanted) {
        V2Node node = tree.find(wanted);
        if (node == null) {
            throw notFound(wanted, tree::find, index);
        }
        return node;
    }

    private V2Path requireWritable(V2Path wanted) {
        if (wanted.isBuiltIn() || wanted.isBelow(V2Path.CLUSTER)) {
            throw new V2Exception(Code.ROOT_READ_ONLY, "/", index);
        }
        return wanted;
    }

    private void rejectIf(boolean condition, Code code, V2Path about) {
        if (condition) {
            throw new V2Exception(code, about, index);
        }
    }

    /** A set replaces the node by a new one, even if it only refreshes the TTL. */
    private V2Event set() {
        V2Node old = request.getRefresh() ? require(requireWritable(path)) : tree.find(requireWritable(path));
        rejectIf(old != null && old.isDirectory(), Code.NOT_A_FILE, path);
        return insert(Action.SET, path, old);
    }

    private V2Path nextInOrder() {
        String digits = Long.toString(index + 1);
        return path.resolve("0".repeat(IN_ORDER_DIGITS - digits.length()) + digits);
    }

    private V2Event create(V2Path target) {
        rejectIf(tree.find(requireWritable(target)) != null, Code.KEY_EXISTS, target);
        return insert(Action.CREATE, target, null);
    }

    private V2Event insert(Action action, V2Path target, @Nullable V2Node old) {
        if (old == null) {
            createParents(target);
        }
        index++;
        V2Node node = new V2Node(
                target,
                request.getDir(),
                request.getDir() ? ByteString.EMPTY : newValue(old),
                index,
                index,
                request.getExpiration() < MIN_EXPIRATION ? V2Node.PERMANENT : request.getExpiration());
        tree.put(node, old);
        return new V2Event(action, node, old, time);
    }

    private ByteString newValue(@Nullable V2Node old) {
        return request.getRefresh() && old != null ? old.value() : request.getValBytes();
    }

    private void createParents(V2Path target) {
        List<V2Path> missing = new ArrayList<>();
        V2Path parent = target.parent();
        V2Node existing;
        while ((existing = tree.find(parent)) == null) {
            missing.add(parent);
            parent = parent.parent();
        }
        rejectIf(!existing.isDirectory(), Code.NOT_A_DIRECTORY, parent);
        missing.forEach(directory -> tree.put(V2Node.directory(directory, index + 1), null));
    }

    private V2Event update() {
        V2Node old = require(requireWritable(path));
        rejectIf(old.isDirectory() && !request.getValBytes().isEmpty(), Code.NOT_A_FILE, path);
        return replace(Action.UPDATE, old);
    }

    private V2Event replace(Action action, V2Node old) {
        V2Node node = old.with(newValue(old), ++index, request.getExpiration());
        // As in etcd, a directory keeps its modified index, although the event has the new one.
        tree.put(old.isDirectory() ? node.with(node.value(), old.modifiedIndex(), node.expiration()) : node, old);
        return new V2Event(action, node, old, time);
    }

    private V2Node compare(V2Path target) {
        V2Node node = require(target);
        rejectIf(node.isDirectory(), Code.NOT_A_FILE, target);
        List<String> differences = new ArrayList<>();
        ByteString expected = request.getPrevValueBytes();
        if (!expected.isEmpty() && !expected.equals(node.value())) {
            differences.add("[" + quotable(expected) + " != " + quotable(node.value()) + "]");
        }
        if (request.getPrevIndex() != 0 && request.getPrevIndex() != node.modifiedIndex()) {
            differences.add("[" + Long.toUnsignedString(request.getPrevIndex()) + " != " + node.modifiedIndex() + "]");
        }
        if (!differences.isEmpty()) {
            throw new V2Exception(Code.COMPARE_FAILED, String.join(" ", differences), index);
        }
        return node;
    }

    /** Without a limit, short requests could fill the heap with their errors. */
    private static String quotable(ByteString value) {
        return value.size() <= MAX_QUOTED_BYTES
                ? value.toStringUtf8()
                : value.substring(0, MAX_QUOTED_BYTES).toStringUtf8() + "...";
    }

    private V2Event delete() {
        V2Node node = require(requireWritable(path));
        if (node.isDirectory() && !request.getRecursive()) {
            rejectIf(!request.getDir(), Code.NOT_A_FILE, path);
            rejectIf(!tree.isEmpty(path), Code.DIRECTORY_NOT_EMPTY, path);
        }
        return remove(Action.DELETE, node);
    }

    private V2Event remove(Action action, V2Node node) {
        tree.remove(node);
        return new V2Event(action, node.with(ByteString.EMPTY, ++index, V2Node.PERMANENT), node, time);
    }
}
