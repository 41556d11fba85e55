package dev.pharos.haproxy.files;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small file system in memory, to test full disks. */
public final class SmallDisk implements AutoCloseable {
    private final Path folder;

    private SmallDisk(Path folder) {
        this.folder = folder;
    }

    /** Mounts the file system; skips the test without the permission to mount. */
    public static SmallDisk mount(Path folder, int kilobytes) throws IOException, InterruptedException {
        Files.createDirectories(folder);
        int code = run("mount", "-t", "tmpfs", "-o", "size=" + kilobytes + "k", "tmpfs", folder.toString());
        Prerequisites.require(code == 0, "permission to mount a small file system");
        return new SmallDisk(folder);
    }

    public Path folder() {
        return folder;
    }

    /** Writes a file that uses all free space, and returns it. */
    public Path fill() throws IOException {
        Path filling = folder.resolve("filling");
        try (var out = Files.newOutputStream(filling)) {
            while (true) {
                out.write(new byte[1024]);
            }
        } catch (IOException full) {
            return filling;
        }
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    @Override
    public void close() throws IOException {
        try {
            run("umount", "-l", folder.toString());
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }
}
