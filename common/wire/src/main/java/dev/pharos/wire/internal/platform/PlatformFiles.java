package dev.pharos.wire.internal.platform;

import com.google.common.collect.Sets;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Creates files that only their owner can read, and syncs directories. */
public final class PlatformFiles {
    private static final int MAX_RENAME_ATTEMPTS = 15;

    private PlatformFiles() {}

    /** Returns the attributes with which a new file is private. */
    public static FileAttribute<?>[] privateFile() {
        return OperatingSystem.isWindows() ? ownerOnly() : withMode("rw-------");
    }

    /** Returns the attributes with which a new directory is private, and on Windows also its later content. */
    public static FileAttribute<?>[] privateDirectory() {
        return OperatingSystem.isWindows()
                ? ownerOnly(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT)
                : withMode("rwx------");
    }

    /** Returns the attributes for a mode such as {@code rw-r--r--}. Windows distinguishes only private files. */
    public static FileAttribute<?>[] withMode(String mode) {
        if (OperatingSystem.isWindows()) {
            return mode.endsWith("------") ? ownerOnly() : new FileAttribute<?>[0];
        }
        return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))};
    }

    private static FileAttribute<?>[] ownerOnly(AclEntryFlag... flags) {
        return WindowsUser.CURRENT.stream()
                .map(user -> AclEntry.newBuilder()
                        .setType(AclEntryType.ALLOW)
                        .setPrincipal(user)
                        .setPermissions(EnumSet.allOf(AclEntryPermission.class))
                        .setFlags(flags)
                        .build())
                .map(entry -> new InitialAttribute("acl:acl", List.of(entry)))
                .toArray(FileAttribute<?>[]::new);
    }

    private record InitialAttribute(String name, Object value) implements FileAttribute<Object> {}

    /** Loaded only on Windows, where the lookup may ask a domain controller. */
    private static final class WindowsUser {
        static final Optional<UserPrincipal> CURRENT = find();

        /** The property {@code user.name} lacks the domain, and names the machine for the accounts of services. */
        private static Optional<UserPrincipal> find() {
            String name = ProcessHandle.current().info().user().orElseGet(() -> System.getProperty("user.name"));
            try {
                return Optional.of(
                        FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(name));
            } catch (IOException unknown) {
                System.getLogger(PlatformFiles.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "cannot find the account {0}, so private files get the rights of their directory",
                                name);
                return Optional.empty();
            }
        }
    }

    /** Creates a directory and its missing parents, with access for the owner only. */
    public static void createPrivateDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, privateDirectory());
    }

    /** Creates a private file, and fails if the file exists. */
    public static FileChannel createPrivateFile(Path file) throws IOException {
        return FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), privateFile());
    }

    /** Returns the mode of a file if other users have access to it. Empty on Windows, which has no modes. */
    public static Optional<String> modeIfShared(Path file) throws IOException {
        return OperatingSystem.isWindows()
                ? Optional.empty()
                : Optional.of(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .filter(mode -> !mode.endsWith("------"));
    }

    /**
     * Gives a file the owner, the group and the permissions of the file that it will replace. It does not follow a
     * link at the target, which another user may have put there.
     *
     * @param allowed the permissions that may be copied, such as {@code rw-r-----}; ignored on Windows
     */
    public static void copyAccess(Path from, Path to, String allowed) throws IOException {
        if (OperatingSystem.isWindows()) {
            Files.getFileAttributeView(to, AclFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setAcl(Files.getFileAttributeView(from, AclFileAttributeView.class)
                            .getAcl());
            return;
        }
        PosixFileAttributeView target =
                Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        PosixFileAttributes before = Files.readAttributes(from, PosixFileAttributes.class);
        PosixFileAttributes now = target.readAttributes();
        if (!now.group().equals(before.group())) {
            target.setGroup(before.group());
        }
        if (!now.owner().equals(before.owner())) {
            target.setOwner(before.owner());
        }
        target.setPermissions(Sets.intersection(before.permissions(), PosixFilePermissions.fromString(allowed)));
    }

    /** Renames atomically, and replaces a file or an empty directory. Windows needs two steps for the directory. */
    public static void rename(Path from, Path to) throws IOException {
        if (OperatingSystem.isWindows()
                && Files.isDirectory(from)
                && Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
            Files.delete(to);
        }
        for (int attempt = 1; ; attempt++) {
            try {
                Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (FileSystemException inUse) {
                // Windows refuses while a reader or a virus scanner has one of the files open.
                if (!OperatingSystem.isWindows() || !Files.exists(from) || attempt == MAX_RENAME_ATTEMPTS) {
                    throw inUse;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10L * attempt));
            }
        }
    }

    /**
     * Deletes the copies of a native library that earlier processes unpacked into the temporary directory. On Windows,
     * a process cannot delete its own. A recent copy may be about to be loaded, and one that is in use stays anyway.
     */
    public static void deleteUnpackedLibraries(String prefix) {
        if (OperatingSystem.isWindows()) {
            long newest = System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(10);
            Stream.ofNullable(new File(System.getProperty("java.io.tmpdir")).listFiles())
                    .flatMap(Stream::of)
                    .filter(file -> file.getName().matches(prefix + "\\d+\\.dll") && file.lastModified() < newest)
                    .forEach(File::delete);
        }
    }

    /** Returns whether a directory can be renamed while a file in it is open. */
    public static boolean canRenameInUse() {
        return !OperatingSystem.isWindows();
    }

    /** Makes the content of a file durable that another API has written. Windows syncs only a writable handle. */
    public static void syncFile(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, OperatingSystem.isWindows() ? StandardOpenOption.WRITE : StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Makes the names in a directory durable. Does nothing on Windows, where Java cannot open a directory. */
    public static void syncDirectory(Path directory) throws IOException {
        if (!OperatingSystem.isWindows()) {
            syncFile(directory);
        }
    }
}
