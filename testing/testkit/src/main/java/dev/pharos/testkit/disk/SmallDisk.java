package dev.pharos.testkit.disk;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small file system in memory, to test full disks. The permission to mount it is a prerequisite of the test. */
public record SmallDisk(Path path) implements AutoCloseable {
    /** Mounts a file system of this size. Creates the directory if it is missing. */
    public static SmallDisk mount(Path path, long bytes) throws IOException, InterruptedException {
        Files.createDirectories(path);
        boolean isMounted = run("mount", "-t", "tmpfs", "-o", "size=" + bytes, "tmpfs", path.toString());
        Prerequisites.require(isMounted, "permission to mount a small file system");
        return new SmallDisk(path);
    }

    /** Writes a file that uses all free space, and returns it. */
    public Path fill() {
        Path filling = path.resolve("filling");
        try (OutputStream out = Files.newOutputStream(filling)) {
            while (true) {
                out.write(new byte[1024]);
            }
        } catch (IOException full) {
            return filling;
        }
    }

    private static boolean run(String... command) throws InterruptedException {
        ProcessBuilder program =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        try {
            return program.start().waitFor() == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    /** Unmounts lazily, because a process that was just killed may still have files open. */
    @Override
    public void close() throws IOException {
        try {
            if (!run("umount", "-l", path.toString())) {
                throw new IOException(path + " stays mounted");
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new IOException(interruption);
        }
    }
}
