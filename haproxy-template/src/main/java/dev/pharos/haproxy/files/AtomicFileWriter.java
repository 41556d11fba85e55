package dev.pharos.haproxy.files;

import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Replaces files atomically.
 *
 * <p><b>Guarantee.</b> At any time, also after a power failure, each file has either the complete old or the complete
 * new text, with the same owner and mode as before. If the disk is full, all files keep their old text.
 *
 * <p><b>Limits.</b> Several files are replaced one after the other, so a process that reads them in between finds old
 * and new ones. A file that can't be renamed, because it is a mount point or its owner can't be preserved, is
 * overwritten: readers may see a part of it. If that fails, the old text is restored.
 */
public final class AtomicFileWriter {
    private static final System.Logger LOG = System.getLogger(AtomicFileWriter.class.getName());

    private AtomicFileWriter() {}

    /** Returns the text of a file; empty if there is no file. */
    public static Optional<String> read(Path file) throws IOException {
        try {
            return Optional.of(Files.readString(file));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    /**
     * Writes all files; if one fails, the old texts are restored. The first one is replaced last, because it refers to
     * the others.
     */
    public static void put(List<TextFile> files) throws IOException {
        List<TextFile> before = new ArrayList<>();
        try {
            for (TextFile file : files) {
                prepare(file.path());
                write(temporaryPath(file.path()), file.text());
            }
            for (int i = files.size() - 1; i >= 0; i--) {
                Path place = files.get(i).path();
                Optional<String> old = read(place);
                swap(files.get(i));
                old.ifPresent(text -> before.add(new TextFile(place, text)));
            }
        } catch (IOException failure) {
            for (TextFile changed : before) {
                write(temporaryPath(changed.path()), changed.text());
                swap(changed);
            }
            throw failure;
        } finally {
            for (TextFile file : files) {
                Files.deleteIfExists(temporaryPath(file.path()));
            }
        }
    }

    /** Creates the directory of a file if it is missing. */
    static void prepare(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && !Files.exists(directory)) {
            Files.createDirectories(directory);
        }
    }

    private static Path temporaryPath(Path file) throws IOException {
        Path real = resolveLinks(file);
        return real.resolveSibling("." + real.getFileName() + ".new");
    }

    /** Resolves symbolic links, so that the target is replaced and not the link. */
    private static Path resolveLinks(Path file) throws IOException {
        return Files.exists(file) ? file.toRealPath() : file;
    }

    private static void write(Path file, String text) throws IOException {
        // Unlike a FileChannel, this isn't closed when its thread is interrupted.
        try (RandomAccessFile place = new RandomAccessFile(file.toFile(), "rw")) {
            write(place, text);
        }
    }

    private static void write(RandomAccessFile place, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        place.seek(0);
        place.write(bytes);
        place.setLength(bytes.length);
        place.getFD().sync();
    }

    private static void swap(TextFile file) throws IOException {
        Path place = resolveLinks(file.path());
        Path aside = temporaryPath(file.path());
        try {
            if (Files.exists(place)) {
                PlatformFiles.copyAccess(place, aside, "rwxrwxrwx");
            }
            DurableFiles.rename(aside, place);
        } catch (ClosedByInterruptException stopped) {
            LOG.log(System.Logger.Level.DEBUG, "interrupted before {0} was synced to disk", place);
        } catch (FileSystemException rejected) {
            if (!Files.exists(place)) {
                throw rejected;
            }
            LOG.log(System.Logger.Level.DEBUG, "overwriting {0} in place: {1}", place, rejected.toString());
            overwrite(place, file.text());
        }
    }

    private static void overwrite(Path file, String text) throws IOException {
        String before = Files.readString(file);
        try (RandomAccessFile place = new RandomAccessFile(file.toFile(), "rw")) {
            try {
                write(place, text);
            } catch (IOException failure) {
                write(place, before);
                throw failure;
            }
        }
    }
}
