package dev.pharos.recovery.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.proto.pharospb.Changes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The files of a continuous backup. Thread-safe.
 *
 * <pre>
 *   snapshots/SERIES_REVISION-TIME        a snapshot, as from etcdctl snapshot save
 *   changes/SERIES/REVISION-TIME-NUMBER   the changes up to REVISION, as pharospb.Changes
 *   latest                                the name of the newest file, so that its loss is detected
 * </pre>
 *
 * A series begins with a snapshot. Its changes continue without a gap, even across its later snapshots, and may
 * overlap.
 */
public final class BackupArchive implements AutoCloseable {
    private static final String LATEST = "latest";

    /** Far more than a backup writes, unless single values have that size. */
    private static final int MAX_CHANGES_BYTES = 256 << 20;

    private final ObjectStore store;
    private final BackupFileCodec codec;
    private final WorkDirectory work;

    private BackupArchive(ObjectStore store, BackupFileCodec codec, WorkDirectory work) {
        this.store = store;
        this.codec = codec;
        this.work = work;
    }

    public boolean isEncrypted() {
        return codec.isEncrypting();
    }

    /** Opens the archive at a location: a directory, or {@code s3://BUCKET/PREFIX}. */
    public static BackupArchive open(
            String location, Optional<Path> keyFile, Map<String, String> environment, WorkDirectory work)
            throws IOException {
        BackupFileCodec codec = new BackupFileCodec(keyFile);
        if (location.startsWith(S3Store.SCHEME)) {
            return new BackupArchive(new S3Store(ByteText.toUnicode(location), environment), codec, work);
        }
        if (location.contains("://")
                || location.startsWith("s3:")
                || Files.isRegularFile(RawProcessArguments.path(location))) {
            throw new IllegalArgumentException(
                    "a backup must be in a directory or s3://BUCKET/PREFIX, not " + location);
        }
        return new BackupArchive(new DirectoryStore(RawProcessArguments.path(location)), codec, work);
    }

    /**
     * Returns the snapshots, series by series, from the oldest to the newest.
     *
     * @throws IllegalStateException if they belong to several backups, because the right backup is then unknown
     */
    public List<BackupFile> snapshots() throws IOException {
        List<BackupFile> snapshots = list("snapshots", "");
        Map<String, String> backups = new TreeMap<>();
        snapshots.forEach(file -> backups.put(
                file.backupId(),
                "the files with -" + file.backupId() + " in their names reach revision " + file.revision()
                        + " of cluster " + Long.toHexString(file.clusterId()) + ", at " + file.time()));
        if (backups.size() > 1) {
            throw new IllegalStateException(this + " contains snapshots of several backups: "
                    + String.join("; ", backups.values()) + ". Move the files of the other backups elsewhere");
        }
        return snapshots;
    }

    /** Returns the changes of a series that end at a revision or later, in order. */
    public List<BackupFile> changes(String series, long fromRevision) throws IOException {
        return list("changes/" + series, BackupFile.digits(fromRevision)).stream()
                .sorted(Comparator.comparingLong(BackupFile::number))
                .toList();
    }

    /** Returns the last of these changes that a snapshot leads to without a missing file, or the snapshot itself. */
    public static BackupFile reach(BackupFile snapshot, List<BackupFile> changes) {
        BackupFile last = snapshot;
        for (int index = 0; index < changes.size(); index++) {
            BackupFile file = changes.get(index);
            if (file.revision() > snapshot.revision() || file.time().isAfter(snapshot.time())) {
                if (index > 0 && file.number() > changes.get(index - 1).number() + 1) {
                    break;
                }
                last = file;
            }
        }
        return last;
    }

    private List<BackupFile> list(String directory, String after) throws IOException {
        return store.list(directory, after).stream()
                .flatMap(name -> BackupFile.parse(directory + "/" + name).stream())
                .toList();
    }

    /** Returns the file that was written last; empty if the {@code latest} marker is missing. */
    public Optional<BackupFile> latest() throws IOException {
        try {
            return BackupFile.parse(new String(read(LATEST), UTF_8));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    /** Reads a file of changes. A missing file counts as damaged. */
    public Changes readChanges(BackupFile file) throws IOException {
        try {
            return Changes.parseFrom(read(file.name()));
        } catch (NoSuchFileException missing) {
            throw new DamagedFileException(file.name(), "is missing");
        }
    }

    private byte[] read(String name) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (InputStream in = store.read(name)) {
            codec.decode(name, new ByteArrayInputStream(in.readNBytes(MAX_CHANGES_BYTES)), content, MAX_CHANGES_BYTES);
        }
        return content.toByteArray();
    }

    /**
     * Fetches and checks a snapshot, and returns a temporary file with it.
     *
     * @param progress gets the number of bytes fetched so far
     * @throws DamagedFileException also if it is missing
     */
    public Path readSnapshot(BackupFile file, LongConsumer progress) throws IOException {
        Path encoded = work.newPath();
        Path path = work.newPath();
        try {
            download(file, encoded, progress);
            try (InputStream in = new BufferedInputStream(Files.newInputStream(encoded));
                    OutputStream out = Files.newOutputStream(path)) {
                codec.decode(file.name(), in, out, Long.MAX_VALUE);
            }
            return path;
        } catch (IOException failure) {
            Files.deleteIfExists(path);
            throw failure;
        } finally {
            Files.deleteIfExists(encoded);
        }
    }

    private void download(BackupFile file, Path path, LongConsumer progress) throws IOException {
        try (OutputStream out = Files.newOutputStream(path);
                InputStream in = store.read(file.name())) {
            long bytes = 0;
            for (byte[] block = in.readNBytes(1 << 20); block.length > 0; block = in.readNBytes(1 << 20)) {
                out.write(block);
                bytes += block.length;
                progress.accept(bytes);
            }
        } catch (NoSuchFileException missing) {
            throw new DamagedFileException(file.name(), "is missing");
        }
    }

    public void writeSnapshot(BackupFile file, Path path) throws IOException {
        try (InputStream content = Files.newInputStream(path)) {
            write(file.name(), content);
        }
    }

    /** Stores changes, and marks their file as the latest. */
    public void writeChanges(BackupFile file, Changes changes) throws IOException {
        write(file.name(), changes.toByteString().newInput());
        markLatest(file);
    }

    public void markLatest(BackupFile file) throws IOException {
        write(LATEST, new ByteArrayInputStream(file.name().getBytes(UTF_8)));
    }

    private void write(String name, InputStream content) throws IOException {
        Path encoded = work.newPath();
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(encoded))) {
            codec.encode(name, content, out);
            store.write(name, encoded);
        } finally {
            Files.deleteIfExists(encoded);
        }
    }

    /**
     * Deletes what no restore within the retention needs. Changes go first, because they are found via snapshots.
     *
     * @param now the local time; snapshots carry member times, and one wrong clock must not delete or keep them all
     * @return the number of deleted snapshots
     */
    public int deleteOlderThan(Duration retention, Instant now) throws IOException {
        // Names begin with the time of a series, but only revisions never go back.
        List<BackupFile> snapshots = snapshots().stream()
                .sorted(Comparator.comparingLong(BackupFile::revision))
                .toList();
        if (snapshots.isEmpty()) {
            return 0;
        }
        Instant time = Collections.min(
                        List.of(now, snapshots.get(snapshots.size() - 1).time()))
                .minus(retention);
        int firstKept = 0;
        for (int index = 0; index < snapshots.size(); index++) {
            Instant taken = snapshots.get(index).time();
            if (!taken.isAfter(time)) {
                firstKept = index;
            } else if (!taken.isAfter(now)) {
                break;
            }
        }
        List<BackupFile> old = snapshots.subList(0, firstKept);
        for (String series : old.stream().map(BackupFile::series).distinct().toList()) {
            BackupFile kept = snapshots.get(firstKept);
            store.delete(changes(series, 0).stream()
                    .filter(file -> !series.equals(kept.series()) || file.revision() < kept.revision())
                    .map(BackupFile::name)
                    .toList());
        }
        store.delete(old.stream().map(BackupFile::name).toList());
        return old.size();
    }

    /** Deletes a series that should never have begun. */
    public void deleteSeries(String series) throws IOException {
        store.delete(changes(series, 0).stream().map(BackupFile::name).toList());
        store.delete(snapshots().stream()
                .filter(file -> file.series().equals(series))
                .map(BackupFile::name)
                .toList());
    }

    @Override
    public void close() {
        store.close();
    }

    /** Returns the location. */
    @Override
    public String toString() {
        return store.toString();
    }

    /** Keeps the files of a backup in a directory, readable for their owner only. */
    private record DirectoryStore(Path root) implements ObjectStore {
        @Override
        public List<String> list(String directory, String after) throws IOException {
            try (Stream<Path> files = Files.list(root.resolve(directory))) {
                return files.map(path -> String.valueOf(path.getFileName()))
                        .filter(name -> name.compareTo(after) > 0)
                        .sorted()
                        .toList();
            } catch (NoSuchFileException none) {
                return List.of();
            }
        }

        @Override
        public InputStream read(String name) throws IOException {
            return Files.newInputStream(root.resolve(name));
        }

        @Override
        public void write(String name, Path content) throws IOException {
            Path path = root.resolve(name).toAbsolutePath();
            create(Objects.requireNonNull(path.getParent()));
            DurableFiles.replace(path, out -> Files.copy(content, out), PlatformFiles.privateFile());
        }

        private static void create(Path directory) throws IOException {
            Path parent = directory.getParent();
            if (parent != null && !Files.isDirectory(directory)) {
                create(parent);
                PlatformFiles.createPrivateDirectories(directory);
                PlatformFiles.syncDirectory(parent);
            }
        }

        @Override
        public void delete(List<String> names) throws IOException {
            for (String name : names) {
                Files.deleteIfExists(root.resolve(name));
            }
            try {
                if (!names.isEmpty()) {
                    Files.deleteIfExists(
                            Objects.requireNonNull(root.resolve(names.get(0)).getParent()));
                }
            } catch (DirectoryNotEmptyException inUse) {
                // The directory is deleted only with the last file of its series.
            }
        }

        @Override
        public void close() {}

        @Override
        public String toString() {
            return root.toString();
        }
    }

    /** A file of a backup is missing, or differs from what was written under its name. A retry does not help. */
    public static final class DamagedFileException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedFileException(String name, String problem) {
            super(name + " " + problem);
        }
    }
}
