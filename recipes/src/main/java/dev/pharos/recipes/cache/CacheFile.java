package dev.pharos.recipes.cache;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.value.Bytes;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * A snapshot on disk, for a start while the cluster is unreachable. The file is replaced atomically, so it is always
 * complete. It is written at most once a second. Disk failures are logged and otherwise ignored. Thread-safe.
 *
 * <pre>
 *   "pharos-cache-1"  revision  time of saving  count  { key  value  three revisions and the lease }  checksum
 * </pre>
 */
final class CacheFile {
    private static final System.Logger LOG = System.getLogger(CacheFile.class.getName());
    private static final long DELAY_SECONDS = 1;

    /** Shorter than the default duration of self-preservation, which ignores an older file. */
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);

    private static final byte[] MAGIC = "pharos-cache-1".getBytes(US_ASCII);

    private final Path file;

    /** Runs the periodic writes. */
    private final Executor executor;

    private volatile Instant savedAt = Instant.now();

    @GuardedBy("this")
    private boolean scheduled;

    @GuardedBy("this")
    private boolean closed;

    CacheFile(Path file, Client client) {
        this.file = file;
        this.executor = InternalClients.dispatcher(client).serialExecutor();
    }

    /** A snapshot, and the time at which it was known to be current. */
    record SavedSnapshot(PrefixSnapshot snapshot, Instant at) {
        /** Age by the clock of this machine, which may have been changed meanwhile; never negative. */
        long ageNanos() {
            return Math.max(0, Duration.between(at, Instant.now()).toNanos());
        }
    }

    /** Schedules a write of the snapshot that is the newest one a second from now. */
    synchronized void schedule(Supplier<SavedSnapshot> newest) {
        if (!scheduled && !closed) {
            scheduled = true;
            CompletableFuture.delayedExecutor(DELAY_SECONDS, TimeUnit.SECONDS, executor)
                    .execute(() -> {
                        if (startWrite()) {
                            save(newest.get());
                        }
                    });
        }
    }

    /** Saves an unchanged snapshot now and then, so that it does not look outdated after a crash. */
    void refresh(Supplier<SavedSnapshot> newest) {
        if (newest.get().at().isAfter(savedAt.plus(REFRESH_INTERVAL))) {
            schedule(newest);
        }
    }

    private synchronized boolean startWrite() {
        scheduled = false;
        return !closed;
    }

    /** Writes the file immediately, for the last time. */
    void close(SavedSnapshot last) {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        save(last);
    }

    private synchronized void save(SavedSnapshot saved) {
        savedAt = saved.at();
        try {
            DurableFiles.replacePrivate(file, raw -> {
                CheckedOutputStream checked = new CheckedOutputStream(raw, new CRC32C());
                DataOutputStream out = new DataOutputStream(checked);
                write(saved, out);
                out.writeLong(checked.getChecksum().getValue());
            });
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.WARNING, "cannot write the cache file {0}: {1}", file, failure.toString());
        }
    }

    private static void write(SavedSnapshot saved, DataOutputStream out) throws IOException {
        out.write(MAGIC);
        out.writeLong(saved.snapshot().revision());
        out.writeLong(saved.at().toEpochMilli());
        out.writeInt(saved.snapshot().size());
        for (KeyValue pair : saved.snapshot().keyValues()) {
            write(pair.key(), out);
            write(pair.value(), out);
            out.writeLong(pair.createRevision());
            out.writeLong(pair.modRevision());
            out.writeLong(pair.version());
            out.writeLong(pair.lease());
        }
    }

    private static void write(Bytes bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.length());
        out.write(bytes.toByteArray());
    }

    /** Reads the file; empty if it doesn't exist, can't be read, or is corrupt. */
    Optional<SavedSnapshot> load() {
        try (CheckedInputStream checked =
                new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), new CRC32C())) {
            DataInputStream in = new DataInputStream(checked);
            if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
                throw new IOException(file + " is not a cache file");
            }
            SavedSnapshot saved = read(in);
            long checksum = checked.getChecksum().getValue();
            if (in.readLong() != checksum) {
                throw new IOException(file + " is corrupt: its checksum does not match");
            }
            return Optional.of(saved);
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        } catch (IOException unusable) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot load the cache file {0}, so the cache starts empty: {1}",
                    file,
                    unusable.toString());
            return Optional.empty();
        }
    }

    private static SavedSnapshot read(DataInputStream in) throws IOException {
        long revision = in.readLong();
        Instant at = Instant.ofEpochMilli(in.readLong());
        int count = in.readInt();
        List<KeyValue> pairs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            pairs.add(new KeyValue(
                    readBytes(in), readBytes(in), in.readLong(), in.readLong(), in.readLong(), in.readLong()));
        }
        return new SavedSnapshot(PrefixSnapshot.of(revision, pairs), at);
    }

    private static Bytes readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = in.readNBytes(Math.max(0, length));
        if (bytes.length != length) {
            throw new IOException("the cache file is truncated");
        }
        return Bytes.wrapUnsafe(bytes);
    }
}
