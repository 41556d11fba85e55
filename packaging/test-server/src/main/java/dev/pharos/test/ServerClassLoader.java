package dev.pharos.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Loads the server from the jars inside this artifact, and sees nothing else but the JDK. The jars are unpacked once,
 * into the user's cache directory, under a name that depends on their content. Of RocksDB's native libraries, only the
 * one that RocksDB asks for is unpacked.
 */
final class ServerClassLoader extends URLClassLoader {
    private static final String LIBRARIES = "/META-INF/pharos-server/";
    private static final String ROCKSDB = "rocksdb/";
    private static final Duration UNUSED_VERSION_RETENTION = Duration.ofDays(30);
    private static final int WRITABLE_BY_OTHERS = 0002;
    private static final int WRITABLE_BY_GROUP = 0020;
    private static final int STICKY = 01000;

    static {
        registerAsParallelCapable();
    }

    private final Path directory;

    private ServerClassLoader(Path directory, List<URL> jars) {
        super("pharos-server", jars.toArray(URL[]::new), getPlatformClassLoader());
        this.directory = directory;
    }

    static boolean isPackaged() {
        return resource("classpath") != null;
    }

    static ClassLoader create() {
        String cache = System.getenv("PHAROS_CACHE_DIR");
        return create(cache == null ? Path.of(System.getProperty("user.home"), ".pharos", "cache") : Path.of(cache));
    }

    static ServerClassLoader create(Path cache) {
        try {
            Map<String, byte[]> jars = new LinkedHashMap<>();
            CRC32C checksum = new CRC32C();
            checksum.update(read(ROCKSDB + "org/rocksdb/RocksDB.class"));
            for (String entry : new String(read("classpath"), UTF_8).strip().split(":", -1)) {
                String name = entry.substring(entry.lastIndexOf('/') + 1);
                byte[] content = read(name);
                checksum.update(content);
                jars.put(name, content);
            }
            Path directory = directoryFor(cache, Long.toHexString(checksum.getValue()));
            List<URL> urls = new ArrayList<>();
            for (Map.Entry<String, byte[]> jar : jars.entrySet()) {
                urls.add(store(directory.resolve(jar.getKey()), jar.getValue())
                        .toUri()
                        .toURL());
            }
            return new ServerClassLoader(directory, urls);
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot unpack the Pharos server; set PHAROS_CACHE_DIR to a writable directory", failure);
        }
    }

    private static @Nullable URL resource(String name) {
        return ServerClassLoader.class.getResource(LIBRARIES + name);
    }

    private static byte[] read(String name) throws IOException {
        try (InputStream content = ServerClassLoader.class.getResourceAsStream(LIBRARIES + name)) {
            return Objects.requireNonNull(content, name).readAllBytes();
        }
    }

    /** Falls back to a new temporary directory if another user could plant code in the cache. */
    private static Path directoryFor(Path root, String version) throws IOException {
        if (root.isAbsolute()) {
            try {
                Path versions = Files.createDirectories(
                                Files.createDirectories(root, ownerOnly(root)).resolve("test-server"), ownerOnly(root))
                        .toRealPath();
                requireTrusted(versions);
                Path directory = Files.createDirectories(versions.resolve(version));
                Files.setLastModifiedTime(directory, FileTime.from(Instant.now()));
                deleteUnused(versions);
                return directory;
            } catch (IOException unusable) {
                // As in a container whose user has no home directory.
            }
        }
        Path temporary = Files.createTempDirectory("pharos-test-server");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(temporary.toFile())));
        return temporary;
    }

    /** Requires that only this user and root can change a directory, or replace it through one of its parents. */
    private static void requireTrusted(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return;
        }
        // In a container, the user may have no name.
        Path own = Files.createTempFile("pharos-owner", "");
        List<Object> trustedUsers = List.of(0, Files.getAttribute(own, "unix:uid"));
        Object ownGroup = Files.getAttribute(own, "unix:gid");
        Files.delete(own);
        for (Path path = directory; path != null; path = path.getParent()) {
            int mode = (Integer) Files.getAttribute(path, "unix:mode");
            // Many systems give each user a group of its own, which may write by default.
            int foreign = WRITABLE_BY_OTHERS
                    | (ownGroup.equals(Files.getAttribute(path, "unix:gid")) ? 0 : WRITABLE_BY_GROUP);
            boolean isOpen = (mode & foreign) != 0 && ((mode & STICKY) == 0 || path.equals(directory));
            if (isOpen || !trustedUsers.contains(Files.getAttribute(path, "unix:uid"))) {
                throw new IOException("another user can change " + path);
            }
        }
    }

    /** On Windows, a user's profile is private already. */
    private static FileAttribute<?>[] ownerOnly(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
                }
                : new FileAttribute<?>[0];
    }

    private static void deleteUnused(Path versions) {
        long oldest = Instant.now().minus(UNUSED_VERSION_RETENTION).toEpochMilli();
        Stream.of(Objects.requireNonNullElse(versions.toFile().listFiles(), new File[0]))
                .filter(version -> version.lastModified() < oldest && !Files.isSymbolicLink(version.toPath()))
                .forEach(ServerClassLoader::delete);
    }

    /** Leaves what is in use. */
    private static void delete(File directory) {
        Stream.of(Objects.requireNonNullElse(directory.listFiles(), new File[0]))
                .forEach(File::delete);
        boolean unused = directory.delete();
    }

    /** Writes a file unless it has this content. Other JVMs may do the same concurrently. */
    private static Path store(Path file, byte[] content) throws IOException {
        if (!hasContent(file, content)) {
            Path draft = Files.write(Files.createTempFile(file.resolveSibling("."), "unpacking", ""), content);
            try {
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException inUse) {
                Files.delete(draft);
                if (!hasContent(file, content)) {
                    throw inUse;
                }
            }
        }
        return file;
    }

    private static boolean hasContent(Path file, byte[] content) throws IOException {
        return Files.exists(file) && Arrays.equals(Files.readAllBytes(file), content);
    }

    /** RocksDB's classes are not in a jar, because Maven has removed the native libraries from it. */
    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String file = ROCKSDB + name.replace('.', '/') + ".class";
        if (!name.startsWith("org.rocksdb.") || resource(file) == null) {
            return super.findClass(name);
        }
        try {
            byte[] code = read(file);
            return defineClass(name, code, 0, code.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    /** RocksDB asks for a library such as {@code rocksdbjni-win64}. */
    @Override
    protected @Nullable String findLibrary(String name) {
        for (String suffix : List.of(".so", ".jnilib", ".dll")) {
            String file = "lib" + name + suffix;
            if (resource(ROCKSDB + file) != null) {
                try {
                    return store(directory.resolve(file), read(ROCKSDB + file)).toString();
                } catch (IOException unwritable) {
                    return null;
                }
            }
        }
        return null;
    }

    /** If that library cannot be loaded, as from a directory that is mounted noexec, RocksDB makes a temporary copy. */
    @Override
    public @Nullable URL findResource(String name) {
        return name.startsWith("librocksdbjni") ? resource(ROCKSDB + name) : super.findResource(name);
    }
}
