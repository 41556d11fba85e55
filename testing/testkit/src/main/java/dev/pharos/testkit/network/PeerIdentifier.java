package dev.pharos.testkit.network;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Finds out which member has made a connection, with the connection tables of the operating system. Thread-safe. */
final class PeerIdentifier {
    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int INODE = 9;

    private final Map<String, LongSupplier> processes = new ConcurrentHashMap<>();

    void know(String member, LongSupplier pid) {
        Prerequisites.linux("/proc");
        processes.put(member, pid);
    }

    /** Returns the member that made the connection; empty if the connection no longer exists. */
    Optional<String> find(int callersPort, int gatesPort) {
        return inode(callersPort, gatesPort)
                .flatMap(inode -> processes.entrySet().stream()
                        .filter(process -> holds(process.getValue().getAsLong(), "socket:[" + inode + "]"))
                        .map(Map.Entry::getKey)
                        .findFirst());
    }

    /** The tables have thousands of rows on a busy machine, and a member waits only briefly for a new connection. */
    private static Optional<String> inode(int local, int remote) {
        String from = String.format(Locale.ROOT, ":%04X", local);
        String to = String.format(Locale.ROOT, ":%04X", remote);
        return TABLES.stream()
                .flatMap(PeerIdentifier::rows)
                .filter(row -> row.contains(from))
                .map(row -> row.trim().split("\\s+"))
                .filter(row -> row.length > INODE && row[LOCAL].endsWith(from) && row[REMOTE].endsWith(to))
                .map(row -> row[INODE])
                .findFirst();
    }

    private static Stream<String> rows(Path table) {
        try {
            return Files.readAllLines(table).stream();
        } catch (IOException noSuchProtocol) {
            return Stream.empty();
        }
    }

    private static boolean holds(long pid, String socket) {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return open.anyMatch(file -> isLinkTo(file, socket));
        } catch (IOException | UncheckedIOException ended) {
            return false;
        }
    }

    private static boolean isLinkTo(Path file, String target) {
        try {
            return Files.readSymbolicLink(file).toString().equals(target);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }
}
