package dev.pharos.server.process;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.server.config.ServerOptions.StorageOptions.LocalSnapshotOptions;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Saves snapshots of the store in the format of {@code etcdctl snapshot save}, on a thread of its own. The names of the
 * files decide when the next one is due, so restarts neither postpone a snapshot nor push older ones out.
 */
public final class LocalSnapshotScheduler implements AutoCloseable {
    private static final int KEPT = 4;
    private static final String DRAFT = ".draft";
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(10);
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'snapshot-'uuuuMMdd'T'HHmmss'Z.db'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** One large sync at the end would delay the syncs of the log. */
    private static final int SYNC_BYTES = 1 << 20;

    private final LocalSnapshotOptions options;
    private final Supplier<Backup> store;
    private final ServerLog log;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("local-snapshots", true));

    private LocalSnapshotScheduler(LocalSnapshotOptions options, Supplier<Backup> store, ServerLog log) {
        this.options = options;
        this.store = store;
        this.log = log;
    }

    public static LocalSnapshotScheduler start(LocalSnapshotOptions options, Supplier<Backup> store, ServerLog log) {
        LocalSnapshotScheduler snapshots = new LocalSnapshotScheduler(options, store, log);
        long longest = Math.max(1000, Math.min(options.interval().toMillis(), CHECK_INTERVAL.toMillis()));
        // Members that have started together should not all load their disks at the same moment.
        long millis = ThreadLocalRandom.current().nextLong(longest / 2, longest);
        repeat(snapshots.thread, snapshots::saveIfDue, 0, millis, TimeUnit.MILLISECONDS);
        return snapshots;
    }

    private void saveIfDue() {
        try {
            PlatformFiles.createPrivateDirectories(options.directory());
            Files.deleteIfExists(options.directory().resolve(DRAFT));
            Instant now = Instant.now();
            // Files from a time when the clock was ahead do not count.
            NavigableSet<String> earlier = names().headSet(NAME.format(now), true);
            makeRoom(0, earlier);
            if (earlier.higher(NAME.format(now.minus(options.interval()))) == null) {
                save(options.directory().resolve(NAME.format(now)), earlier);
                while (earlier.size() >= KEPT) {
                    deleteOldest(earlier);
                }
            }
        } catch (IOException | RuntimeException failure) {
            if (!thread.isShutdown()) {
                log.warn("cannot save a local snapshot; retrying later")
                        .with("directory", options.directory().toString())
                        .with(failure)
                        .write();
            }
        }
    }

    private NavigableSet<String> names() throws IOException {
        try (Stream<Path> files = Files.list(options.directory())) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("snapshot-\\d{8}T\\d{6}Z\\.db"))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private void deleteOldest(NavigableSet<String> names) throws IOException {
        Files.deleteIfExists(options.directory().resolve(names.pollFirst()));
    }

    /**
     * A member exits when its disk is full, so all snapshots but the newest give way. Returns false, and deletes
     * nothing, if that would not suffice for a new snapshot.
     */
    private boolean makeRoom(long bytes, NavigableSet<String> names) throws IOException {
        File disk = options.directory().toFile();
        long spare = names.descendingSet().stream()
                .skip(1)
                .mapToLong(name -> new File(disk, name).length())
                .sum();
        if (bytes > 0 && DataDir.isNearlyFull(disk.getUsableSpace() + spare - bytes, disk.getTotalSpace())) {
            return false;
        }
        while (names.size() > 1 && DataDir.isNearlyFull(disk.getUsableSpace() - bytes, disk.getTotalSpace())) {
            deleteOldest(names);
        }
        return true;
    }

    private void save(Path file, NavigableSet<String> earlier) throws IOException {
        Path draft = file.resolveSibling(DRAFT);
        try (Backup backup = store.get();
                FileChannel channel = FileChannel.open(
                        draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DSYNC)) {
            // The store needs as much again when it rewrites its files.
            if (!makeRoom(2 * backup.sizeBytes(), earlier)) {
                throw new IOException("its " + backup.sizeBytes() + " bytes would leave too little free disk space");
            }
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), SYNC_BYTES);
            HashingOutputStream hashed = new HashingOutputStream(Hashing.sha256(), out);
            backup.writeTo(hashed);
            out.write(hashed.hash().asBytes());
            out.flush();
            channel.force(true);
            DurableFiles.rename(draft, file);
        } finally {
            Files.deleteIfExists(draft);
        }
        log.info("saved a local snapshot").with("path", file.toString()).write();
    }

    /** Abandons a snapshot in progress, which would keep the store from closing. */
    @Override
    public void close() {
        thread.shutdownNow();
        Uninterruptibles.awaitTerminationUninterruptibly(thread);
    }
}
