package dev.pharos.server.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the process that listens on a local port, as far as Linux shows it to this user. */
public final class ListeningProcess {
    private static final Path PROCESSES = Path.of("/proc");
    private static final String LISTEN_STATE = "0A";
    private static final int ADDRESS_COLUMN = 1;
    private static final int STATE_COLUMN = 3;
    private static final int INODE_COLUMN = 9;

    private ListeningProcess() {}

    /** The name and ID of the process, such as {@code etcd (process 812)}; empty if it can't be determined. */
    public static Optional<String> find(int port) {
        Set<String> sockets = new HashSet<>();
        for (String table : List.of("net/tcp", "net/tcp6")) {
            sockets.addAll(listening(PROCESSES.resolve(table), port));
        }
        if (sockets.isEmpty()) {
            return Optional.empty();
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            for (Path process : processes) {
                if (hasOpenSocket(sockets, process)) {
                    return Optional.of(name(process) + " (process " + process.getFileName() + ")");
                }
            }
        } catch (IOException elsewhere) {
            // Only Linux has /proc.
        }
        return Optional.empty();
    }

    /** The sockets on a port, in the form in which {@code /proc/PID/fd} links to them. */
    private static Set<String> listening(Path table, int port) {
        Set<String> sockets = new HashSet<>();
        String ending = String.format(":%04X", port);
        try {
            for (String line : Files.readAllLines(table)) {
                String[] columns = line.strip().split("\\s+", -1);
                if (columns.length > INODE_COLUMN
                        && columns[ADDRESS_COLUMN].endsWith(ending)
                        && columns[STATE_COLUMN].equals(LISTEN_STATE)) {
                    sockets.add("socket:[" + columns[INODE_COLUMN] + "]");
                }
            }
        } catch (IOException missing) {
            // Not Linux, or no IPv6.
        }
        return sockets;
    }

    private static boolean hasOpenSocket(Set<String> sockets, Path process) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path file : files) {
                if (sockets.contains(target(file))) {
                    return true;
                }
            }
        } catch (IOException hidden) {
            // The process has exited or belongs to another user.
        }
        return false;
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException closed) {
            // The file was closed after the directory was read.
            return "";
        }
    }

    private static String name(Path process) throws IOException {
        String command = Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1);
        return command.contains("dev.pharos.server.ServerMain")
                ? "pharos"
                : Files.readString(process.resolve("comm")).strip();
    }
}
