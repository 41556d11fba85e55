package dev.pharos.kvstore.failpoint;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A named place in the code where a test can make the server stop, wait or fail (gofail). A disabled failpoint costs
 * one field read and allocates nothing, so it can be used on hot paths.
 *
 * <p>The failpoints are enum constants, so that all of them can be listed and enabled before the surrounding code has
 * run.
 *
 * <p>Thread-safe: a change affects all later hits.
 */
public enum Failpoint {
    /** Raft loop: before a batch of entries and hard state is written to the log. */
    RAFT_BEFORE_SAVE("raftBeforeSave"),
    /** Raft loop: the batch is durable, but not reported yet. */
    RAFT_AFTER_SAVE("raftAfterSave"),
    /** Log: before the record of a received snapshot is saved. */
    RAFT_BEFORE_SAVE_SNAP("raftBeforeSaveSnap"),
    /** Log: the record is durable, but the log doesn't start with it yet. */
    RAFT_AFTER_SAVE_SNAP("raftAfterSaveSnap"),
    /** Apply: before a received snapshot replaces the state. */
    RAFT_BEFORE_APPLY_SNAP("raftBeforeApplySnap"),
    /** Apply: after the snapshot has replaced the state. */
    RAFT_AFTER_APPLY_SNAP("raftAfterApplySnap"),
    /** Raft loop: after log files below a snapshot were released. */
    RAFT_AFTER_WAL_RELEASE("raftAfterWALRelease"),

    /** Log: bytes are written, before the sync. */
    WAL_BEFORE_SYNC("walBeforeSync"),
    /** Log: after the sync. */
    WAL_AFTER_SYNC("walAfterSync"),
    /** Startup: the returned value is the size of the log's segments; small segments are created and deleted often. */
    WAL_SEGMENT_BYTES("walSegmentBytes"),
    /** Startup: the returned value is the maximum number of segments that are kept for lagging members. */
    WAL_MOST_SEGMENTS("walMostSegments"),

    /** Apply: before a committed command is applied. */
    BEFORE_APPLY_ONE_ENTRY_NORMAL("beforeApplyOneEntryNormal"),
    /** Apply: before a committed membership change is applied. */
    BEFORE_APPLY_ONE_CONF_CHANGE("beforeApplyOneConfChange"),
    /** Apply: before a new store is filled from the database of a snapshot. */
    APPLY_BEFORE_OPEN_SNAPSHOT("applyBeforeOpenSnapshot"),
    /** Apply: the new store is in place and open, but not visible to readers yet. */
    APPLY_AFTER_OPEN_SNAPSHOT("applyAfterOpenSnapshot"),
    /** Startup: before the member publishes its name and client URLs. */
    BEFORE_PUBLISHING("beforePublishing"),

    /** Store: a batch is complete, before its commit. */
    BEFORE_COMMIT("beforeCommit"),
    /** Store: after a batch is committed. */
    AFTER_COMMIT("afterCommit"),
    /** Store: before the applied index is added to the batch. */
    COMMIT_BEFORE_PRE_COMMIT_HOOK("commitBeforePreCommitHook"),
    /** Store: after the applied index is added to the batch. */
    COMMIT_AFTER_PRE_COMMIT_HOOK("commitAfterPreCommitHook"),
    /** Store: before written data become visible to readers. */
    BEFORE_WRITEBACK_BUF("beforeWritebackBuf"),
    /** Store: after written data became visible to readers. */
    AFTER_WRITEBACK_BUF("afterWritebackBuf"),

    /** Defragmentation: before anything is rewritten. */
    DEFRAG_BEFORE_COPY("defragBeforeCopy"),

    /** Compaction: before the scheduled compaction is recorded. */
    COMPACT_BEFORE_COMMIT_SCHEDULED_COMPACT("compactBeforeCommitScheduledCompact"),
    /** Compaction: the scheduled compaction is recorded, but nothing is removed. */
    COMPACT_AFTER_COMMIT_SCHEDULED_COMPACT("compactAfterCommitScheduledCompact"),
    /** Compaction: everything is removed, before the end is recorded. */
    COMPACT_BEFORE_SET_FINISHED_COMPACT("compactBeforeSetFinishedCompact"),
    /** Compaction: after its end is recorded. */
    COMPACT_AFTER_SET_FINISHED_COMPACT("compactAfterSetFinishedCompact"),
    /** Compaction: before a batch of removals is committed. */
    COMPACT_BEFORE_COMMIT_BATCH("compactBeforeCommitBatch"),
    /** Compaction: after a batch of removals is committed. */
    COMPACT_AFTER_COMMIT_BATCH("compactAfterCommitBatch"),

    /** Watch: before a response is sent on a stream. */
    BEFORE_SEND_WATCH_RESPONSE("beforeSendWatchResponse"),

    /** Range stream: before a chunk is sent. */
    BEFORE_RANGE_STREAM_CHUNK("beforeRangeStreamChunk"),

    /** v2 API: before the event loop sends a page of a listing or a large value. */
    BEFORE_SEND_V2_PAGE("beforeSendV2Page"),

    /** Lease: before the leader looks up the remaining TTL. */
    BEFORE_LOOKUP_WHEN_LEASE_TIME_TO_LIVE("beforeLookupWhenLeaseTimeToLive"),
    /** Lease: the same, for a client of another member. */
    BEFORE_LOOKUP_WHEN_FORWARD_LEASE_TIME_TO_LIVE("beforeLookupWhenForwardLeaseTimeToLive"),
    /** Lease: before the leader renews a lease for a client of another member. */
    BEFORE_SERVE_HTTP_LEASE_RENEW("beforeServeHTTPLeaseRenew"),
    /** Lease: before the entry that clears the checkpoint of a renewed lease is proposed. */
    BEFORE_CHECKPOINT_IN_LEASE_RENEW("beforeCheckpointInLeaseRenew");

    private static final Map<String, Failpoint> BY_LABEL =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Failpoint::label, Function.identity()));

    private final String label;

    /** Null while disabled. */
    // A mutable field in an enum, because test tools enable the failpoints of a running process.
    @SuppressWarnings("ImmutableEnumChecker")
    private volatile @Nullable Action action;

    /** What an enabled failpoint does to the thread that hits it. */
    public interface Action {
        /** Returns the value for {@link Failpoint#evaluate}, if there is one. */
        Optional<String> execute(Failpoint failpoint);
    }

    /** Controls the failpoints of a process from outside. Only the jar pharos-failpoints provides this service. */
    public interface Controller {
        /**
         * Applies the environment variables of gofail.
         *
         * @throws IllegalArgumentException if a variable is malformed
         */
        void start(Map<String, String> environment) throws InterruptedException;
    }

    Failpoint(String label) {
        this.label = label;
    }

    /**
     * Finds a failpoint by name. A path before the name is ignored, because tools for older etcd releases prefix the
     * package of the source file.
     */
    public static Optional<Failpoint> find(String name) {
        return Optional.ofNullable(BY_LABEL.get(name.substring(name.lastIndexOf('/') + 1)));
    }

    /** Returns the name that gofail uses. */
    public String label() {
        return label;
    }

    /** Executes the enabled action, if there is one: kills the process or waits. A value to return is ignored. */
    public void hit() {
        Action current = action;
        if (current != null) {
            Optional<String> ignored = current.execute(this);
        }
    }

    /**
     * Like {@link #hit}, for places that can handle a failure: returns the value of an enabled {@code return} action.
     */
    public Optional<String> evaluate() {
        Action current = action;
        return current == null ? Optional.empty() : current.execute(this);
    }

    public void enable(Action action) {
        this.action = action;
    }

    /** Lets a test in this process run its own code at each hit, for example to wait for a signal. */
    public void enable(Runnable code) {
        action = failpoint -> {
            code.run();
            return Optional.empty();
        };
    }

    public void disable() {
        action = null;
    }

    /** Returns the action; empty while the failpoint is disabled. */
    public Optional<Action> action() {
        return Optional.ofNullable(action);
    }
}
