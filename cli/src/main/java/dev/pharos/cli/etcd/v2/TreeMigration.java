package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.MigrationTarget.VisibleTree;
import dev.pharos.cli.etcd.v2.TreeMigration.MigrationWatches.Change;
import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2Client;
import dev.pharos.cli.etcd.v2.client.V2NodeReader;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.cli.etcd.v2.client.V2Response.V2KeysResult;
import dev.pharos.cli.etcd.v2.client.V2ResponseNode;
import dev.pharos.cli.etcd.v2.client.V2Watch;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the v2 tree into v3 keys, once or until a signal announces the cut-over.
 *
 * <p>A key expires with its own TTL or that of a directory above it, whichever ends first. Watches don't report TTL
 * refreshes. So while it follows the tree, the migration gives each lease a grace period, and reads a node again if it
 * outlives its deadline. Keys still vanish on time, because watches do report expiry.
 *
 * <pre>
 *   listing ------------------------------&gt; TreeMigration --&gt; MigrationTarget --transactions--&gt; v3 keys
 *   watches --&gt; MigrationWatches (queue) -------^
 * </pre>
 *
 * <p>Threads: the thread that runs the command, and one more for each watch.
 */
final class TreeMigration {
    private static final long GRACE_MILLIS = 10_000;
    private static final Duration TICK = Duration.ofMillis(250);

    /** Looking at all deadlines takes a while if there are many. */
    private static final long DEADLINE_CHECK_MILLIS = 1_000;

    private final RunningCommand command;
    private final V2Client source;
    private final List<VisibleTree> trees;
    private final ProgressLine progress;
    private final MigrationTarget target;

    /** When the keys and directories with a TTL of their own expire, by {@link MigrationTarget#nowMillis}. */
    private final NavigableMap<String, Long> deadlines = new TreeMap<>();

    private long graceMillis;
    private long listedKeys;

    TreeMigration(RunningCommand command, V2Client source) throws InterruptedException {
        this.command = command;
        this.source = source;
        this.trees = VisibleTree.of(command.arguments().strings("hidden"));
        this.progress = command.progress();
        this.target = new MigrationTarget(command, progress);
    }

    /** The failure on one line, and hints on the next ones. */
    static String describe(V2CallException failure) {
        String text = failure.text().replace("\n", "")
                + failure.withHintForCa("--source-cacert").hintSuffix();
        return failure.errorCode() == V2CallException.UNAUTHORIZED
                ? text + "\nHint: specify a user that may read all v2 keys with --source-user"
                : text;
    }

    /** @throws V2CallException if the source can't be read at the start or at the cut-over, or rejects a request */
    void run() throws InterruptedException {
        try {
            target.load();
            if (command.arguments().isTrue("watch")) {
                graceMillis = GRACE_MILLIS;
                followUntilSignal();
                graceMillis = 0;
            }
            List<String> missing = copyAll(Optional.empty());
            // With --watch or --prune, a hidden key may have been deleted on purpose.
            if (!missing.isEmpty()
                    && !command.arguments().isTrue("watch")
                    && !command.arguments().isTrue("prune")) {
                throw ExitException.error(
                        "all other keys were handled, but check --hidden: v2 has no " + String.join(", ", missing));
            }
        } finally {
            progress.clear();
        }
    }

    private void followUntilSignal() throws InterruptedException {
        ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(2));
        ShutdownSignals signals = null;
        while (signals == null || !signals.isReceived()) {
            try (MigrationWatches watches = new MigrationWatches()) {
                copyAll(Optional.of(watches));
                backoff.reset();
                if (signals == null) {
                    signals = command.signals();
                    note("following the changes; for the cut-over, stop the applications that write v2 keys, and then"
                            + " press Ctrl-C");
                }
                follow(watches, signals);
            } catch (V2CallException failure) {
                boolean isCleared = failure.errorCode() == V2CallException.HISTORY_CLEARED;
                if (signals == null || (failure.kind() == V2CallException.Kind.REJECTED && !isCleared)) {
                    throw failure;
                }
                note("changes may have been missed, so all keys are compared again: " + describe(failure));
                TimeUnit.NANOSECONDS.sleep(backoff.nextDelay().toNanos());
            }
        }
    }

    private void follow(MigrationWatches watches, ShutdownSignals signals) throws InterruptedException {
        long checkedAt = MigrationTarget.nowMillis();
        long applied = 0;
        while (!signals.isReceived()) {
            for (Change change : watches.poll(TICK)) {
                apply(change);
                applied++;
            }
            if (MigrationTarget.nowMillis() - checkedAt >= DEADLINE_CHECK_MILLIS) {
                copyOverdue();
                checkedAt = MigrationTarget.nowMillis();
            }
            target.flush();
            progress.show(applied + " changes followed");
        }
    }

    private void apply(Change change) throws InterruptedException {
        VisibleTree tree = change.tree();
        V2ResponseNode node = change.event().node();
        if (change.event().isRemoval() && tree.isBelow(node.key())) {
            remove(tree, tree.root());
        } else if (!tree.contains(node.key())) {
            // etcd reports hidden keys if it finds their events in its history, and otherwise doesn't.
            return;
        } else if (change.event().isRemoval()) {
            remove(tree, node.key());
        } else if (node.isDirectory()) {
            // The directory may have replaced a key, or have passed a new TTL on to the keys below it.
            copyBelow(node.key());
        } else {
            copy(node, MigrationTarget.nowMillis());
        }
    }

    private void remove(VisibleTree tree, String path) throws InterruptedException {
        forgetDeadlines(tree, path);
        target.startRound();
        target.deleteUnwritten(tree, path);
    }

    private void forgetDeadlines(VisibleTree tree, String path) {
        deadlines.remove(path);
        MigrationTarget.below(deadlines, path).keySet().removeIf(tree::contains);
    }

    /** Reads the nodes again that should have expired by now: their TTL has probably been refreshed. */
    private void copyOverdue() throws InterruptedException {
        long now = MigrationTarget.nowMillis();
        List<String> overdue = new ArrayList<>();
        for (Map.Entry<String, Long> deadline : deadlines.entrySet()) {
            if (deadline.getValue() <= now) {
                overdue.add(deadline.getKey());
            }
        }
        for (String path : overdue) {
            deadlines.remove(path);
            copyBelow(path);
        }
    }

    /** Returns the hidden paths that do not exist. */
    private List<String> copyAll(Optional<MigrationWatches> watches) throws InterruptedException {
        List<String> missing = new ArrayList<>();
        listedKeys = 0;
        target.resetCounts();
        for (VisibleTree tree : trees) {
            readDirectoriesAbove(tree);
            boolean exists = copyListing(
                    tree, tree.root(), index -> watches.ifPresent(started -> started.start(source, tree, index)));
            if (!exists) {
                note("v2 has no hidden key or directory " + tree.root());
                missing.add(tree.root());
            }
        }
        target.finishComparison(trees, listedKeys);
        return missing;
    }

    /** Copies what is at and below a path, in all trees. */
    private void copyBelow(String path) throws InterruptedException {
        for (VisibleTree tree : trees) {
            if (tree.contains(path)) {
                copyListing(tree, path, index -> {});
            } else if (tree.isBelow(path)) {
                readDirectoriesAbove(tree);
                copyListing(tree, tree.root(), index -> {});
            }
        }
    }

    /** Learns the TTLs that a hidden tree inherits. */
    private void readDirectoriesAbove(VisibleTree tree) throws InterruptedException {
        String root = tree.root();
        for (int slash = root.indexOf('/', 1); slash > 0; slash = root.indexOf('/', slash + 1)) {
            try {
                V2NodeReader listing = new V2NodeReader(source, read(root.substring(0, slash)));
                recordDeadline(listing.next().orElseThrow(), MigrationTarget.nowMillis());
            } catch (V2CallException failure) {
                requireAbsent(failure);
            }
        }
    }

    /**
     * Makes the copies at and below a path equal to a listing, and returns whether the path exists.
     *
     * @param onIndex gets the index of the listing, before its keys are copied
     */
    private boolean copyListing(VisibleTree tree, String path, LongConsumer onIndex) throws InterruptedException {
        V2NodeReader listing;
        try {
            listing = new V2NodeReader(source, read(path).query("recursive", "true"));
        } catch (V2CallException failure) {
            requireAbsent(failure);
            onIndex.accept(failure.storeIndex());
            remove(tree, path);
            return false;
        }
        onIndex.accept(listing.storeIndex());
        long listedAt = MigrationTarget.nowMillis();
        forgetDeadlines(tree, path);
        target.startRound();
        for (Optional<V2ResponseNode> node = listing.next(); node.isPresent(); node = listing.next()) {
            copy(node.get(), listedAt);
            if (!node.get().isDirectory()) {
                listedKeys++;
                progress.show(listedKeys + " keys read");
            }
        }
        target.deleteUnwritten(tree, path);
        return true;
    }

    /** Reads through the leader: a listing from a member that lags would undo newer changes. */
    private static V2Request read(String path) {
        return V2Request.forKey("GET", path).query("quorum", "true");
    }

    private static void requireAbsent(V2CallException failure) {
        if (failure.errorCode() != V2CallException.KEY_NOT_FOUND
                && failure.errorCode() != V2CallException.NOT_A_DIRECTORY) {
            throw failure;
        }
    }

    private void copy(V2ResponseNode node, long readAt) throws InterruptedException {
        recordDeadline(node, readAt);
        if (node.isDirectory()) {
            return;
        }
        long deadline = MigrationTarget.NEVER;
        for (String path = node.key(); path.contains("/"); path = path.substring(0, path.lastIndexOf('/'))) {
            deadline = Math.min(deadline, deadlines.getOrDefault(path, MigrationTarget.NEVER));
        }
        target.put(node.key(), node.value(), deadline == MigrationTarget.NEVER ? deadline : deadline + graceMillis);
    }

    /** Uses the remaining time, not the time of expiry, because the clock of the source may differ from this one. */
    private void recordDeadline(V2ResponseNode node, long readAt) {
        if (node.hasTtl()) {
            deadlines.put(node.key(), MigrationTarget.deadline(readAt, node.ttlSeconds()));
        } else {
            deadlines.remove(node.key());
        }
    }

    private void note(String text) {
        progress.clear();
        command.printDiagnostic(text);
    }

    /**
     * Watches trees, each in a thread of its own, and queues their changes. A server remembers only 1,000 changes, so
     * the watches must continue while the migration lists or writes keys. The methods belong to the thread of the
     * command.
     */
    static final class MigrationWatches implements AutoCloseable {
        /** A watch waits while the queue is full, and then may find the history cleared. */
        private static final int CAPACITY = 10_000;

        /** An event, and the tree whose watch reported it. */
        record Change(VisibleTree tree, V2KeysResult event) {}

        private final BlockingQueue<Change> changes = new ArrayBlockingQueue<>(CAPACITY);
        private final List<Thread> threads = new ArrayList<>();
        private volatile @Nullable RuntimeException failure;

        /** Starts to watch a tree, with a copy of the client. */
        void start(V2Client source, VisibleTree tree, long afterIndex) {
            V2Client client = source.copy();
            Thread thread = new Thread(() -> watch(client, tree, afterIndex), "v2-watch");
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }

        private void watch(V2Client client, VisibleTree tree, long afterIndex) {
            try (client) {
                V2Watch watch = new V2Watch(client, tree.root(), V2Watch.Scope.SUBTREE, afterIndex + 1);
                while (true) {
                    changes.put(new Change(tree, watch.next()));
                }
            } catch (InterruptedException closed) {
                // The changes are no longer needed.
            } catch (RuntimeException ended) {
                failure = ended;
            }
        }

        /**
         * Takes all queued changes; none if there is none within the timeout.
         *
         * @throws RuntimeException what has ended a watch
         */
        List<Change> poll(Duration timeout) throws InterruptedException {
            RuntimeException ended = failure;
            if (ended != null) {
                throw ended;
            }
            List<Change> taken = new ArrayList<>();
            Change first = changes.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (first != null) {
                taken.add(first);
                changes.drainTo(taken);
            }
            return taken;
        }

        @Override
        public void close() {
            threads.forEach(Thread::interrupt);
        }
    }
}
