package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.client.V2Client;
import dev.pharos.cli.etcd.v2.client.V2KeysResult;
import dev.pharos.cli.etcd.v2.client.V2Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watches trees, each in a thread of its own, and queues their changes. A server remembers only 1,000 changes, so the
 * watches must go on while the migration lists or writes keys. The methods belong to the thread of the command.
 */
final class MigrationWatches implements AutoCloseable {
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
