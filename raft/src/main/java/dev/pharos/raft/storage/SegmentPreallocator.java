package dev.pharos.raft.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Creates one segment in advance and fills it with zeros. If that fails, it tries again after the log has switched to
 * the next segment. The failure doesn't stop the member, because the file contains no acknowledged data; if the disk is
 * full or broken, the next write of the log fails as well.
 *
 * <p>Released segments are deleted and not reused. Overwriting them with zeros takes as long as filling new ones, and
 * leftovers of their old content could be mistaken for a part of the log. Thread-safe.
 */
final class SegmentPreallocator {
    static final String SUFFIX = ".tmp";
    static final String FIRST_NAME = "0" + SUFFIX;
    /**
     * The name of a segment that is created on demand. It differs from that of a spare segment, which may still be
     * being filled.
     */
    static final String UNFILLED_NAME = "now" + SUFFIX;

    private static final System.Logger LOG = System.getLogger(SegmentPreallocator.class.getName());
    private static final int WRITE_BYTES = 1 << 20;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(WRITE_BYTES).asReadOnlyBuffer();

    private enum State {
        NONE,
        REQUESTED,
        FILLING,
        READY,
        CLOSED
    }

    private final Disk disk;
    private final long bytes;
    private final Executor background;

    @GuardedBy("this")
    private State state = State.NONE;

    @GuardedBy("this")
    private boolean closing;

    @GuardedBy("this")
    private @Nullable DiskFile ready;
    /** Alternates between 0 and 1, as in etcd. */
    @GuardedBy("this")
    private int number;

    SegmentPreallocator(Disk disk, long bytes, Executor background) {
        this.disk = disk;
        this.bytes = bytes;
        this.background = background;
    }

    /** Writes zeros from {@code from} to {@code to}, without a sync. */
    static void fill(DiskFile file, long from, long to) {
        long at = from;
        while (at < to) {
            int count = (int) Math.min(WRITE_BYTES, to - at);
            file.write(ZEROS.duplicate().limit(count), at);
            at += count;
        }
    }

    /** Starts creating a spare segment, unless there is one or it is already being created. */
    void prepare() {
        String name;
        synchronized (this) {
            if (closing || state != State.NONE) {
                return;
            }
            state = State.REQUESTED;
            name = number++ % 2 + SUFFIX;
        }
        try {
            background.execute(() -> preallocate(name));
        } catch (RejectedExecutionException e) {
            finish(State.NONE, null);
        }
    }

    /** Returns the spare segment if it is ready. */
    synchronized Optional<DiskFile> take() {
        if (state != State.READY) {
            return Optional.empty();
        }
        Optional<DiskFile> spare = Optional.ofNullable(ready);
        ready = null;
        state = State.NONE;
        return spare;
    }

    /** Waits until a running task has stopped, which it does before its next write. */
    synchronized void close() {
        closing = true;
        boolean interrupted = false;
        while (state == State.FILLING) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (ready != null) {
            ready.close();
            ready = null;
        }
        state = State.CLOSED;
    }

    private void preallocate(String name) {
        synchronized (this) {
            if (closing) {
                return;
            }
            state = State.FILLING;
        }
        @Nullable DiskFile created = null;
        try {
            created = filled(name);
        } catch (StorageException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot preallocate the next WAL segment: {0}", e.getMessage());
        } finally {
            finish(created == null ? State.NONE : State.READY, created);
        }
    }

    private @Nullable DiskFile filled(String name) {
        DiskFile file = disk.create(name);
        boolean done = false;
        try {
            for (long at = 0; at < bytes && !isClosing(); at += WRITE_BYTES) {
                fill(file, at, Math.min(bytes, at + WRITE_BYTES));
                // Syncs after each chunk. Otherwise the syncs of the log would have to wait for a whole segment.
                file.sync();
            }
            done = !isClosing();
            return done ? file : null;
        } finally {
            if (!done) {
                file.close();
                disk.delete(name);
            }
        }
    }

    private synchronized boolean isClosing() {
        return closing;
    }

    private synchronized void finish(State next, @Nullable DiskFile created) {
        state = next;
        ready = created;
        notifyAll();
    }
}
