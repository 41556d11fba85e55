package dev.pharos.etcdctl.etcdutl.datadir;

import dev.pharos.etcdctl.output.ProgressLine;
import dev.pharos.etcdctl.runtime.ExitException;
import dev.pharos.etcdctl.text.GoStrings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Copies the data directory of a stopped member. The copy is the same member, with the same ids. */
public final class DataDirCopy {
    private static final String LOCK = "lock";
    private static final String WAL = "wal";

    private final Location from;
    private final Location to;
    private final ProgressLine progress;
    private long copiedBytes;
    private long totalBytes;

    /**
     * The directories of a member.
     *
     * @param walDir the directory of its log, if that isn't in the data directory
     */
    public record Location(Path dataDir, Optional<Path> walDir) {
        Path member() {
            return dataDir.resolve("member");
        }

        Path unfinishedMember() {
            return AtomicFiles.unfinished(member());
        }

        Path unfinishedWal() {
            return walDir.map(AtomicFiles::unfinished).orElse(unfinishedMember().resolve(WAL));
        }
    }

    private DataDirCopy(Location from, Location to, ProgressLine progress) {
        this.from = from;
        this.to = to;
        this.progress = progress;
    }

    /**
     * Copies the data directory.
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

    private void run() throws IOException {
        requireUnused(to.dataDir());
        if (to.walDir().isPresent()) {
            requireUnused(to.walDir().get());
        }
        AtomicFiles.delete(to.unfinishedMember());
        AtomicFiles.delete(to.unfinishedWal());
        boolean done = false;
        try {
            copyAll();
            done = true;
        } finally {
            progress.clear();
            if (!done) {
                AtomicFiles.delete(to.unfinishedMember());
                AtomicFiles.delete(to.unfinishedWal());
            }
        }
    }

    private static void requireUnused(Path directory) throws IOException {
        if (!AtomicFiles.isUnused(directory)) {
            throw ExitException.error(GoStrings.quote(directory.toString()) + " not empty or could not be read");
        }
    }

    /** Renames the member directory last: without it, the target counts as empty. */
    private void copyAll() throws IOException {
        totalBytes = bytes(from.member())
                + (from.walDir().isPresent() ? bytes(from.walDir().get()) : 0);
        Path member = to.unfinishedMember();
        AtomicFiles.create(member);
        for (String name : AtomicFiles.names(from.member())) {
            if (!name.equals(WAL)) {
                copy(from.member().resolve(name), member.resolve(name));
            }
        }
        copy(from.walDir().orElse(from.member().resolve(WAL)), to.unfinishedWal());
        AtomicFiles.sync(member);
        if (to.walDir().isPresent()) {
            AtomicFiles.rename(to.unfinishedWal(), to.walDir().get());
        }
        AtomicFiles.rename(member, to.member());
    }

    private static long bytes(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            long sum = 0;
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                sum += Files.size(file);
            }
            return sum;
        }
    }

    private void copy(Path source, Path target) throws IOException {
        if (Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)) {
            AtomicFiles.create(target);
            for (String name : AtomicFiles.names(source)) {
                copy(source.resolve(name), target.resolve(name));
            }
            AtomicFiles.sync(target);
        } else if (Files.isRegularFile(source) && !source.endsWith(LOCK)) {
            copyFile(source, target);
        }
    }

    private void copyFile(Path source, Path target) throws IOException {
        try (FileChannel in = FileChannel.open(source, StandardOpenOption.READ);
                FileChannel out = FileChannel.open(
                        target,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            long position = 0;
            long size = in.size();
            while (position < size) {
                long count = in.transferTo(position, Math.min(size - position, 1 << 20), out);
                position += count;
                copiedBytes += count;
                progress.showPercentage("copying", copiedBytes, totalBytes);
            }
            out.force(true);
        }
    }
}
