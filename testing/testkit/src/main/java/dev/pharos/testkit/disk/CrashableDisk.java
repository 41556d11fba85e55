package dev.pharos.testkit.disk;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An ext4 file system on a loop device that can lose everything that was not synced, as in a power failure. Killing a
 * process does not show whether it syncs its files, because the page cache survives the process.
 */
public record CrashableDisk(Path image, Path path) implements AutoCloseable {
    private static final long SPARSE_IMAGE_BYTES = 4L << 30;

    /** Creates a file system and mounts it at a new directory. This requires root and the package xfsprogs. */
    public static CrashableDisk mount(Path path) throws IOException {
        Path image = Files.createDirectories(path).resolveSibling(path.getFileName() + ".img");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(SPARSE_IMAGE_BYTES);
        }
        Prerequisites.program("xfs_io");
        Prerequisites.require(Files.isWritable(Path.of("/dev/loop-control")), "permission to use loop devices");
        run("mkfs.ext4", "-q", image.toString());
        run("mount", "-o", "loop", image.toString(), path.toString());
        return new CrashableDisk(image, path);
    }

    /** Discards all data and metadata that was not synced. The processes that use the disk must have exited. */
    public void losePower() throws IOException {
        Path canary = Files.writeString(path.resolve("canary"), "not synced");
        // The command also works on ext4. It stops the file system without flushing the page cache or the journal.
        run("xfs_io", "-x", "-c", "shutdown", path.toString());
        run("umount", path.toString());
        run("mount", "-o", "loop", image.toString(), path.toString());
        if (Files.exists(canary) && Files.size(canary) > 0) {
            throw new AssertionError("the power failure did not discard an unsynced file");
        }
    }

    private static void run(String... command) throws IOException {
        command[0] = Prerequisites.program(command[0]).toString();
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output);
        }
    }

    /** Unmounts lazily, because a process that was just killed may still have files open. */
    @Override
    public void close() throws IOException {
        run("umount", "-l", path.toString());
    }
}
