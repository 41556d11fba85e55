package dev.pharos.client.watch;

import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.EnumSet;
import java.util.Set;

/**
 * The keys, the start revision and the options of a watch. By default, a watch delivers every change that happens after
 * it was opened. Instances are immutable.
 *
 * @param startRevision the first revision whose changes are delivered; 0 for the next one
 * @param maxRevisionBytes see {@link #withMaxRevisionBytes}
 */
public record WatchOptions(KeyRange keys, long startRevision, Set<Option> options, long maxRevisionBytes) {
    /** Options of a watch. */
    public enum Option {
        INITIAL_STATE,
        PREVIOUS_VALUES,
        ONLY_PUTS,
        ONLY_DELETES,
        FAIL_ON_COMPACTION,
        FAIL_ON_REJECTION
    }

    public WatchOptions {
        options = Set.copyOf(options);
        if (keys.key().isEmpty() || keys.isEmpty()) {
            throw new IllegalArgumentException("the range to watch is empty: " + keys);
        }
        if (startRevision < 0) {
            throw new IllegalArgumentException("startRevision must not be negative: " + startRevision);
        }
        if (maxRevisionBytes <= 0) {
            throw new IllegalArgumentException("maxRevisionBytes must be positive: " + maxRevisionBytes);
        }
        if (startRevision > 0 && options.contains(Option.INITIAL_STATE)) {
            throw new IllegalArgumentException("withInitialState and fromRevision cannot be combined");
        }
        if (options.contains(Option.ONLY_DELETES)
                && (options.contains(Option.ONLY_PUTS) || options.contains(Option.INITIAL_STATE))) {
            throw new IllegalArgumentException("onlyDeletes cannot be combined with onlyPuts or withInitialState");
        }
    }

    public static WatchOptions key(String key) {
        return key(Bytes.fromUtf8(key));
    }

    public static WatchOptions key(Bytes key) {
        return range(KeyRange.single(key));
    }

    /** Creates options that watch all keys with the given prefix. */
    public static WatchOptions prefix(String prefix) {
        return prefix(Bytes.fromUtf8(prefix));
    }

    public static WatchOptions prefix(Bytes prefix) {
        return range(KeyRange.prefix(prefix));
    }

    public static WatchOptions range(KeyRange keys) {
        return new WatchOptions(keys, 0, Set.of(), Long.MAX_VALUE);
    }

    /**
     * Starts the watch at the given revision, which may be in the past. Use this option if you know the state
     * immediately before that revision. If that state has been compacted, the watch delivers the complete current state
     * instead, as with {@link #withInitialState}.
     *
     * @param revision the first revision to deliver, or 1 for the whole history
     */
    public WatchOptions fromRevision(long revision) {
        if (revision < 1) {
            throw new IllegalArgumentException("revisions start at 1: " + revision);
        }
        return new WatchOptions(keys, revision, options, maxRevisionBytes);
    }

    /** Delivers the complete current state first, and then every change. */
    public WatchOptions withInitialState() {
        return with(Option.INITIAL_STATE);
    }

    /** Adds the previous state of the key to each event, unless it has been compacted. */
    public WatchOptions withPrevious() {
        return with(Option.PREVIOUS_VALUES);
    }

    /** Delivers no deletions. */
    public WatchOptions onlyPuts() {
        return with(Option.ONLY_PUTS);
    }

    /** Delivers no puts. The servers still send them, because the client needs them to resynchronise. */
    public WatchOptions onlyDeletes() {
        return with(Option.ONLY_DELETES);
    }

    /**
     * Ends the watch instead of resynchronising if events were compacted before they could be delivered. Use this
     * option if you need every single event. It also saves memory, because the client need not remember the names of
     * the keys.
     */
    public WatchOptions failOnCompaction() {
        return with(Option.FAIL_ON_COMPACTION);
    }

    /**
     * Ends the watch if the servers reject it, for example because a permission is missing. By default, the watch is
     * retried until it is closed. Use this option if a caller is waiting for an event, and should get the error
     * instead.
     */
    public WatchOptions failOnRejection() {
        return with(Option.FAIL_ON_REJECTION);
    }

    /**
     * Limits the memory that the client uses to buffer a revision that arrives in several messages, such as the
     * deletion of very many keys. A larger revision is treated as if it had been compacted. A limit of 64 MiB of
     * encoded events always applies, and this option cannot raise it.
     *
     * <p>Use this option if you watch keys that untrusted clients write.
     */
    public WatchOptions withMaxRevisionBytes(long bytes) {
        return new WatchOptions(keys, startRevision, options, bytes);
    }

    private WatchOptions with(Option option) {
        Set<Option> combined = EnumSet.of(option);
        combined.addAll(options);
        return new WatchOptions(keys, startRevision, combined, maxRevisionBytes);
    }

    boolean has(Option option) {
        return options.contains(option);
    }
}
