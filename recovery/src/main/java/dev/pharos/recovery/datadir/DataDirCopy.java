package dev.pharos.recovery.datadir;

import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Copies the data directory of a member. The copy is the same member, with the same ids. */
public final class DataDirCopy {
    private static final String LOCK = "lock";
    private static final String WAL = "wal";

    private static final int SECTOR_BYTES = 512;
    private static final int MAX_LIVE_ATTEMPTS = 5;

    private final Location from;
    private final Location to;
    private final ProgressLine progress;
    private boolean mayBeRunning;
    private long copiedBytes;
    private long totalBytes;

    /**
     * The directories of a member.
     *
     * @param walDir the directory of its log, if that isn't in the data directory
     */
    public record Location(Path dataDir, Optional<Path> walDir) {
        Path wal() {
            return walDir.orElse(member().resolve(WAL));
        }

        Path member() {
            return dataDir.resolve("member");
        }

        Path unfinishedMember() {
            return UnfinishedFiles.unfinished(member());
        }

        Path unfinishedWal() {
            return walDir.map(UnfinishedFiles::unfinished)
                    .orElse(unfinishedMember().resolve(WAL));
        }
    }

    private DataDirCopy(Location from, Location to, ProgressLine progress) {
        this.from = from;
        this.to = to;
        this.progress = progress;
    }

    /**
     * Copies the data directory of a stopped member.
     *
     * @throws ExitException if that fails; nothing is left behind
     */
    public static void run(Location from, Location to, ProgressLine progress) {
        MemberDataDir directory = MemberDataDir.at(from.dataDir());
        try {
            directory.runLocked(new DataDirCopy(from, to, progress)::run);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /**
     * Like {@link #run}, but a member of Pharos may be running. The copy is then what a crash would have left, with all
     * that the member had acknowledged before.
     */
    public static void runEvenIfLive(Location from, Location to, ProgressLine progress) {
        if (!Files.isDirectory(from.member())) {
            throw ExitException.error(from.dataDir() + " is not a data directory: it has no subdirectory \"member\";"
                    + " specify the server's --data-dir");
        }
        if (MemberDataDir.at(from.dataDir()).owner() != MemberDataDir.Owner.PHAROS) {
            run(from, to, progress);
            return;
        }
        DataDirCopy copy = new DataDirCopy(from, to, progress);
        copy.mayBeRunning = true;
        for (int attempt = 0; attempt < MAX_LIVE_ATTEMPTS; attempt++) {
            try {
                copy.run();
                return;
            } catch (SourceChangedException changed) {
                copy.copiedBytes = 0;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        throw ExitException.error("the member in " + from.dataDir()
                + " replaces its files faster than they can be copied; use etcdctl snapshot save, or stop the member");
    }

    /** The running member has added, changed or removed a file other than by appending to its log. */
    private static final class SourceChangedException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private void run() throws IOException {
        if (!Files.isDirectory(from.wal())) {
            throw ExitException.error("the member's WAL is not in " + from.wal() + "; specify the server's --wal-dir");
        }
        requireUnused(to.dataDir());
        if (to.walDir().isPresent()) {
            requireUnused(to.walDir().get());
        }
        UnfinishedFiles.delete(to.unfinishedMember());
        UnfinishedFiles.delete(to.unfinishedWal());
        boolean done = false;
        try {
            copyAll();
            done = true;
        } finally {
            progress.clear();
            if (!done) {
                UnfinishedFiles.delete(to.unfinishedMember());
                UnfinishedFiles.delete(to.unfinishedWal());
            }
        }
    }

    private static void requireUnused(Path directory) throws IOException {
        if (!UnfinishedFiles.isUnused(directory)) {
            throw ExitException.error(
                    GoStringLiterals.quoteUnicode(directory.toString()) + " not empty or could not be read");
        }
    }

    /** Renames the member directory last: without it, the target counts as empty. */
    private void copyAll() throws IOException {
        Path member = to.unfinishedMember();
        Map<Path, Long> sizes = sizes();
        totalBytes = sizes.values().stream().mapToLong(Long::longValue).sum();
        PlatformFiles.createPrivateDirectories(member);
        try {
            for (String name : UnfinishedFiles.names(from.member())) {
                if (!name.equals(WAL)) {
                    copy(from.member().resolve(name), member.resolve(name));
                }
            }
            // The log comes last, so that it has all that the store has.
            copy(from.wal(), to.unfinishedWal());
        } catch (NoSuchFileException removed) {
            throw sizes().equals(sizes) ? removed : new SourceChangedException();
        }
        if (!sizes().equals(sizes)) {
            throw new SourceChangedException();
        }
        PlatformFiles.syncDirectory(member);
        if (to.walDir().isPresent()) {
            DurableFiles.rename(to.unfinishedWal(), to.walDir().get());
        }
        DurableFiles.rename(member, to.member());
    }

    /** A member never overwrites a file, except for the zeros at the end of its log. So the sizes show every change. */
    private Map<Path, Long> sizes() throws IOException {
        Map<Path, Long> sizes = new HashMap<>();
        addSizes(from.member(), sizes);
        if (from.walDir().isPresent()) {
            addSizes(from.walDir().get(), sizes);
        }
        return sizes;
    }

    private static void addSizes(Path path, Map<Path, Long> sizes) throws IOException {
        if (Files.isDirectory(path)) {
            for (String name : UnfinishedFiles.names(path)) {
                addSizes(path.resolve(name), sizes);
            }
        } else {
            // Unlike Files.size, this doesn't fail for a file that has just been removed.
            sizes.put(path, path.toFile().length());
        }
    }

    /** Follows symbolic links, which are often used to put the WAL on a separate disk. */
    private void copy(Path source, Path target) throws IOException {
        if (Files.isDirectory(source)) {
            PlatformFiles.createPrivateDirectories(target);
            for (String name : UnfinishedFiles.names(source)) {
                copy(source.resolve(name), target.resolve(name));
            }
            PlatformFiles.syncDirectory(target);
        } else if (Files.isRegularFile(source) && !source.endsWith(LOCK)) {
            copyFile(source, target);
        }
    }

    private void copyFile(Path source, Path target) throws IOException {
        try (FileChannel in = FileChannel.open(source, StandardOpenOption.READ);
                FileChannel out = PlatformFiles.createPrivateFile(target)) {
            long position = 0;
            long size = in.size();
            long end = mayBeRunning && source.toString().endsWith(".wal") ? endOfRecords(in) : size;
            while (position < end) {
                long count = in.transferTo(position, Math.min(end - position, 1 << 20), out);
                if (count == 0) {
                    throw new SourceChangedException();
                }
                position += count;
                copiedBytes += count;
                progress.showPercentage("copying", copiedBytes, totalBytes);
            }
            if (end < size) {
                out.write(ByteBuffer.allocate(1), size - 1);
                copiedBytes += size - end;
            }
            out.force(true);
        }
    }

    /**
     * Returns the end of the last sector of a log segment that isn't empty. The member may overtake a copy that goes
     * further, which would leave a gap. A record that is cut off here looks like a write that a crash has torn.
     */
    private static long endOfRecords(FileChannel segment) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(128 * SECTOR_BYTES);
        long size = segment.size();
        for (long start = size - size % block.capacity(); start >= 0; start -= block.capacity()) {
            segment.read(block.clear(), start);
            for (int at = block.position() - 1; at >= 0; at--) {
                if (block.get(at) != 0) {
                    return Math.min(size, start + at - at % SECTOR_BYTES + SECTOR_BYTES);
                }
            }
        }
        return 0;
    }
}
