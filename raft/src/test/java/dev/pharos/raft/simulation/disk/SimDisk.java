package dev.pharos.raft.simulation.disk;

import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A simulated directory in memory. Until it is synced, every sector of 512 bytes and every directory operation may be
 * lost; {@link #crash} decides which. The behaviour depends only on the calls and the random generators, so that a run
 * can be repeated exactly.
 */
public final class SimDisk implements Disk {
    private final String name;
    private final SimDirectory directory;
    private final FaultCounter faults = new FaultCounter();

    /** Increases with each crash. Handles and locks are only valid until the next one. */
    private int life;

    private boolean locked;
    private long changes;
    private long powerLastsUntil = Long.MAX_VALUE;
    /** After how many syncs or writes the planned failure occurs; 0 for none. */
    private int failingSync;

    private int failingWrite;
    private long capacityBytes = Long.MAX_VALUE;

    public SimDisk(String name) {
        this(name, new SimDirectory());
    }

    private SimDisk(String name, SimDirectory directory) {
        this.name = name;
        this.directory = directory;
    }

    /** Returns a copy that includes the unsynced data, but no planned faults, users or statistics. */
    public SimDisk copy() {
        return new SimDisk(name, directory.copy());
    }

    /** Simulates a power failure: decides what remains of the unsynced data, and then removes the planned faults. */
    public void crash(RandomGenerator random, CrashMode mode) {
        crash(mode.plan(random));
    }

    public void crash(CrashPlan plan) {
        faults.count(FaultKind.CRASH);
        directory.crash(plan, faults);
        life++;
        locked = false;
        powerLastsUntil = Long.MAX_VALUE;
        failingSync = 0;
        failingWrite = 0;
    }

    /**
     * Simulates the end of the process, possibly during a write. The operating system still has the unsynced data,
     * which may be lost later.
     */
    public void kill() {
        life++;
        locked = false;
        powerLastsUntil = Long.MAX_VALUE;
        failingSync = 0;
        failingWrite = 0;
    }

    /** Writes some of the unsynced data, as the operating system may do at any time. */
    public void writeBack(RandomGenerator random) {
        directory.names().values().forEach(content -> content.writeBack(random));
        directory.writeBack(random);
    }

    /** After {@code more} further changes of any kind, every call fails until {@link #crash}. */
    public void cutPowerAfterWrites(long more) {
        powerLastsUntil = changes + more;
    }

    public boolean isPowerCut() {
        return changes >= powerLastsUntil;
    }

    public void failNextSync() {
        failSync(1);
    }

    public void failNextWrite() {
        failWrite(1);
    }

    /** Makes the {@code nth} sync of a file fail. Later syncs don't write its data either. */
    public void failSync(int nth) {
        failingSync = nth;
    }

    /** Makes the {@code nth} write fail after half of its sectors. */
    public void failWrite(int nth) {
        failingWrite = nth;
    }

    /** Limits the total size of all files from now on. Existing data stays. */
    public void limitBytes(long capacity) {
        capacityBytes = capacity;
    }

    public void flipBit(String file, long bitOffset) {
        content(file).flipBit(bitOffset);
        faults.count(FaultKind.BIT_FLIPPED);
    }

    /** Returns the number of changes: writes, truncations, syncs and directory operations. */
    public long writes() {
        return changes;
    }

    public Map<FaultKind, Long> faults() {
        return faults.counts();
    }

    /** Returns the current content of a file. */
    public byte[] bytes(String file) {
        return content(file).toArray();
    }

    /** Returns the sectors of a file that may be lost. */
    public List<Integer> dirtySectors(String file) {
        return content(file).dirtySectors();
    }

    /** Returns how many directory operations may be lost. */
    public int pendingDirectoryOperations() {
        return directory.pendingOperations();
    }

    @Override
    public String location() {
        return name;
    }

    @Override
    public List<String> list() {
        requirePower();
        return List.copyOf(directory.names().keySet());
    }

    @Override
    public DiskFile create(String file) {
        change();
        SimContent existing = directory.names().get(file);
        if (existing == null) {
            directory.create(file);
        } else {
            existing.truncate(0);
        }
        return new SimFile(file, content(file));
    }

    @Override
    public DiskFile open(String file) {
        requirePower();
        return new SimFile(file, content(file));
    }

    @Override
    public void rename(String from, String to) {
        change();
        directory.rename(from, to, content(from));
    }

    @Override
    public void delete(String file) {
        change();
        directory.delete(file, content(file));
    }

    @Override
    public void syncDirectory() {
        change();
        directory.sync();
    }

    @Override
    public DiskLock lock() {
        requirePower();
        if (locked) {
            throw StorageException.of(name + " is in use already");
        }
        locked = true;
        int mine = life;
        return () -> {
            if (life == mine) {
                locked = false;
            }
        };
    }

    private SimContent content(String file) {
        SimContent content = directory.names().get(file);
        if (content == null) {
            throw StorageException.of(name + "/" + file + " does not exist");
        }
        return content;
    }

    private void change() {
        requirePower();
        changes++;
    }

    private void requirePower() {
        if (isPowerCut()) {
            faults.count(FaultKind.POWER_CUT);
            throw StorageException.of(name + " has no power");
        }
    }

    private int room(SimContent content, long offset, int count) {
        long growth = Math.max(0, offset + count - content.size());
        if (growth == 0 || capacityBytes == Long.MAX_VALUE) {
            return count;
        }
        return (int) Math.max(0, count - Math.max(0, usedBytes() + growth - capacityBytes));
    }

    private long usedBytes() {
        return directory.names().values().stream().mapToLong(SimContent::size).sum();
    }

    @Override
    public long freeBytes() {
        return capacityBytes == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, capacityBytes - usedBytes());
    }

    /** A failed write ends at the border of a sector, because operating systems cache and write whole pages. */
    private static int wholeSectors(long offset, int count, int fitting) {
        if (fitting == count) {
            return count;
        }
        long end = (offset + fitting) / SimContent.SECTOR_BYTES * SimContent.SECTOR_BYTES;
        return (int) Math.max(0, end - offset);
    }

    private final class SimFile implements DiskFile {
        private final String file;
        private final SimContent content;
        private final int bornIn = life;
        private boolean closed;

        SimFile(String file, SimContent content) {
            this.file = file;
            this.content = content;
        }

        @Override
        public String name() {
            return file;
        }

        @Override
        public long size() {
            requireOpen();
            return content.size();
        }

        @Override
        public int read(ByteBuffer into, long offset) {
            requireOpen();
            return content.read(into, offset);
        }

        @Override
        public void write(ByteBuffer from, long offset) {
            requireOpen();
            change();
            int count = from.remaining();
            boolean fails = failingWrite > 0 && --failingWrite == 0;
            int fitting = wholeSectors(offset, count, room(content, offset, fails ? count / 2 : count));
            content.write(from.slice(from.position(), fitting), Math.toIntExact(offset));
            from.position(from.position() + fitting);
            if (fails) {
                faults.count(FaultKind.WRITE_FAILED);
                throw StorageException.at(file, offset + fitting, "the write fails as planned");
            }
            if (fitting < count) {
                faults.count(FaultKind.DISK_FULL);
                throw StorageException.at(file, offset + fitting, "no space is left on " + name);
            }
        }

        @Override
        public void sync() {
            requireOpen();
            change();
            if (failingSync > 0 && --failingSync == 0) {
                content.failSync();
                faults.count(FaultKind.SYNC_FAILED);
                throw StorageException.of("the sync of " + file + " fails as planned");
            }
            content.sync();
        }

        @Override
        public void truncate(long size) {
            requireOpen();
            change();
            content.truncate(Math.toIntExact(size));
        }

        @Override
        public void close() {
            closed = true;
        }

        private void requireOpen() {
            if (closed || bornIn != life) {
                throw StorageException.of(file + " is closed" + (closed ? "" : " by a crash"));
            }
            requirePower();
        }
    }
}
