package dev.pharos.raft.storage;

import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import java.nio.ByteBuffer;

/** The segment to which the log currently appends. Not thread-safe. */
final class ActiveSegment {
    private final DiskFile file;
    private final long roomBytes;
    private long offset;

    /**
     * Creates the segment and continues at the given offset.
     *
     * @param roomBytes the size at which the segment is full; the last batch may exceed it
     */
    ActiveSegment(DiskFile file, long roomBytes, long offset) {
        this.file = file;
        this.roomBytes = roomBytes;
        this.offset = offset;
    }

    /**
     * Turns an unfinished file into a segment and returns it with its new name. The head is durable before the file is
     * renamed, and the name is durable before anything else is written.
     */
    ActiveSegment begin(ByteBuffer head, Disk disk, SegmentName name) {
        append(head);
        sync();
        file.close();
        disk.rename(file.name(), name.fileName());
        disk.syncDirectory();
        return new ActiveSegment(disk.open(name.fileName()), roomBytes, offset);
    }

    void append(ByteBuffer batch) {
        int count = batch.remaining();
        file.write(batch, offset);
        offset += count;
    }

    void sync() {
        file.sync();
    }

    boolean isFull() {
        return offset >= roomBytes;
    }

    /** Truncates the file to its content, because only the newest segment may end with zeros. */
    void finish() {
        file.truncate(offset);
        file.sync();
        file.close();
    }

    void close() {
        file.close();
    }
}
