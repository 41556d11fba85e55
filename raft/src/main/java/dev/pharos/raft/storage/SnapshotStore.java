package dev.pharos.raft.storage;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.codec.ProtoWriter;
import dev.pharos.raft.codec.SnapshotCodec;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Stores each snapshot in a file. To keep it consistent with the log, save a snapshot before you write its marker, and
 * delete only snapshots that are older than a durable marker. Then every marker from which the log may be read has its
 * file. Not thread-safe.
 */
public final class SnapshotStore {
    private static final System.Logger LOG = System.getLogger(SnapshotStore.class.getName());
    private static final Comparator<EntryId> NEWEST_FIRST = Comparator.comparingLong(EntryId::index)
            .thenComparingLong(EntryId::term)
            .reversed();
    private static final String SUFFIX = ".snap";
    private static final String UNFINISHED = ".tmp";
    private static final String BROKEN = ".broken";
    private static final int MAX_FILE_BYTES = Integer.MAX_VALUE - 64;

    private final Disk disk;

    public SnapshotStore(Disk disk) {
        this.disk = disk;
    }

    /** Saves a snapshot. It is durable when this method returns. */
    public void save(Snapshot snapshot) {
        String name = nameOf(snapshot.at());
        String unfinished = name + UNFINISHED;
        ProtoWriter content = SnapshotFileCodec.encode(snapshot);
        try (DiskFile file = disk.create(unfinished)) {
            file.write(ByteBuffer.wrap(content.array(), 0, content.size()), 0);
            file.sync();
        }
        disk.rename(unfinished, name);
        disk.syncDirectory();
    }

    /** Loads a snapshot. Returns empty if the file doesn't exist or is damaged. A damaged file is renamed. */
    public Optional<Snapshot> load(EntryId at) {
        String name = nameOf(at);
        if (!disk.list().contains(name)) {
            return Optional.empty();
        }
        try {
            Snapshot snapshot = SnapshotFileCodec.decode(content(name));
            if (!snapshot.at().equals(at)) {
                throw new MalformedRecordException(
                        "the file contains a different snapshot, at term/index " + snapshot.at());
            }
            return Optional.of(snapshot);
        } catch (MalformedRecordException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "snapshot file {0}/{1} is damaged; renaming it to *.broken: {2}",
                    disk.location(),
                    name,
                    e.getMessage());
            disk.rename(name, name + BROKEN);
            disk.syncDirectory();
            return Optional.empty();
        }
    }

    /**
     * Returns the newest snapshot of {@code markers} whose file can be used, or {@link Snapshot#NONE}. The index
     * decides, because a snapshot of this member may be marked after a newer one was installed.
     */
    Snapshot newestUsable(List<EntryId> markers) {
        return markers.stream()
                .sorted(NEWEST_FIRST)
                .flatMap(marker -> load(marker).stream())
                .findFirst()
                .orElse(Snapshot.NONE);
    }

    /** Returns the positions of the stored snapshots, newest first. */
    public List<EntryId> stored() {
        return disk.list().stream()
                .flatMap(name -> parseName(name).stream())
                .sorted(NEWEST_FIRST)
                .toList();
    }

    /** Deletes all but the newest {@code count} snapshots. */
    public void keepNewest(int count) {
        stored().stream().skip(count).forEach(old -> disk.delete(nameOf(old)));
        disk.syncDirectory();
    }

    /**
     * Deletes unfinished files and the snapshots without one of the log's {@code markers}. Recovery never uses them,
     * and {@link #keepNewest} must not count them.
     */
    void keepMarked(Collection<EntryId> markers) {
        for (String name : disk.list()) {
            boolean orphan = parseName(name).filter(at -> !markers.contains(at)).isPresent();
            if (orphan || name.endsWith(UNFINISHED)) {
                disk.delete(name);
            }
        }
        disk.syncDirectory();
    }

    private Payload content(String name) {
        try (DiskFile file = disk.open(name)) {
            long size = file.size();
            if (size > MAX_FILE_BYTES) {
                throw StorageException.of("snapshot file " + name + " is too large to load: " + size + " bytes");
            }
            byte[] bytes = new byte[(int) size];
            int count = file.read(ByteBuffer.wrap(bytes), 0);
            if (count < size) {
                throw StorageException.at(name, count, "the file is shorter than its reported size");
            }
            return Payload.wrap(bytes);
        }
    }

    /** The name begins with the term and the index, so that the files sort by age. */
    private static String nameOf(EntryId at) {
        return String.format("%016x-%016x%s", at.term(), at.index(), SUFFIX);
    }

    private static Optional<EntryId> parseName(String name) {
        return SegmentName.parse(name, SUFFIX, EntryId::new);
    }

    /**
     * Encodes and decodes snapshot files: {@code snappb.snapshot}, which contains an encoded snapshot and its checksum.
     */
    private static final class SnapshotFileCodec {
        private static final int CRC = 1;
        private static final int DATA = 2;

        static ProtoWriter encode(Snapshot snapshot) {
            ProtoWriter data = new ProtoWriter(snapshot.data().size() + 128);
            SnapshotCodec.write(snapshot, data);
            ProtoWriter file = new ProtoWriter(data.size() + 32);
            file.uint64(CRC, checksum(data.array(), 0, data.size()));
            file.message(DATA, data);
            return file;
        }

        static Snapshot decode(Payload content) {
            ProtoReader in = new ProtoReader(content);
            long crc = 0;
            ProtoReader data = new ProtoReader(Payload.EMPTY);
            while (in.next()) {
                switch (in.field()) {
                    case CRC -> crc = in.uint64();
                    case DATA -> data = in.message();
                    default -> in.skip();
                }
            }
            if (checksum(content.array(), data.position(), data.remaining()) != crc) {
                throw new MalformedRecordException("snapshot checksum mismatch");
            }
            return SnapshotCodec.read(data);
        }

        private static long checksum(byte[] bytes, int from, int length) {
            CRC32C crc = new CRC32C();
            crc.update(bytes, from, length);
            return crc.getValue();
        }
    }
}
