package dev.pharos.wire.internal.platform;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists listening TCP sockets. Thread-safe. Outside Linux, each call runs a program of the system. */
public interface ListeningSockets {
    /**
     * Returns the sockets of this process.
     *
     * @throws IOException if the system doesn't show them
     */
    List<InetSocketAddress> ofProcess() throws IOException;

    /**
     * Returns the sockets on a port: on Linux those of all processes, and elsewhere those of this one.
     *
     * @throws IOException if the system doesn't show them
     */
    default List<InetSocketAddress> onPort(int port) throws IOException {
        return ofProcess().stream().filter(socket -> socket.getPort() == port).toList();
    }

    static ListeningSockets of(OperatingSystem system) {
        long pid = ProcessHandle.current().pid();
        return switch (system) {
            case LINUX -> new Proc(ProcFileSystem.self());
            case MAC ->
                () -> parseLsof(Processes.outputOf(
                        Files.exists(Path.of("/usr/sbin/lsof")) ? "/usr/sbin/lsof" : "lsof",
                        "-nPw",
                        "-a",
                        "-p",
                        Long.toString(pid),
                        "-iTCP",
                        "-sTCP:LISTEN",
                        "-Fn"));
            // Without a full path, Windows would search the current directory first.
            case WINDOWS ->
                () -> parseNetstat(
                        Processes.outputOf(
                                System.getenv().getOrDefault("SystemRoot", "C:\\Windows") + "\\System32\\netstat.exe",
                                "-ano"),
                        pid);
        };
    }

    /** Parses lines such as {@code n*:8080} and {@code n[::1]:8080}. */
    static List<InetSocketAddress> parseLsof(String output) throws IOException {
        return addressesIn(Pattern.compile("(?m)^n(\\S+):(\\d+)$").matcher(output));
    }

    /** The state is in the user's language, so a listening socket is recognized by the remote port 0. */
    static List<InetSocketAddress> parseNetstat(String output, long pid) throws IOException {
        if (!Pattern.compile("(?m)\\sPID\\s*$|^\\s*TCP\\s.*\\s\\d+\\s*$")
                .matcher(output)
                .find()) {
            throw new IOException("netstat does not show the processes");
        }
        return addressesIn(Pattern.compile("(?m)^\\s*TCP +(\\S+):(\\d+) +\\S+:0 .* " + pid + "\\s*$")
                .matcher(output));
    }

    private static List<InetSocketAddress> addressesIn(Matcher lines) throws IOException {
        List<InetSocketAddress> found = new ArrayList<>();
        while (lines.find()) {
            String host = lines.group(1).replace("*", "0.0.0.0").replaceAll("[\\[\\]]|%.*", "");
            found.add(new InetSocketAddress(InetAddress.getByName(host), Integer.parseInt(lines.group(2))));
        }
        return found;
    }

    /**
     * Returns the process that listens on a port, such as {@code etcd (process 812)}, if Linux shows it to this user.
     */
    static Optional<String> describeListener(int port) {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(ProcFileSystem.ROOT, "[0-9]*")) {
            Set<String> sockets = new Proc(ProcFileSystem.self())
                    .read(socket -> socket.getPort() == port)
                    .keySet();
            for (Path process : sockets.isEmpty() ? List.<Path>of() : processes) {
                if (!Collections.disjoint(sockets, new Proc(process).openFilesIfAlive())) {
                    String id = String.valueOf(process.getFileName());
                    String name = ProcFileSystem.read(id + "/cmdline")
                                    .orElse("")
                                    .contains("dev.pharos.server.ServerMain")
                            ? "pharos"
                            : ProcFileSystem.read(id + "/comm").orElse("").strip();
                    return Optional.of(name + " (process " + id + ")");
                }
            }
        } catch (IOException notLinux) {
            // The name is only an addition to an error message.
        }
        return Optional.empty();
    }

    /**
     * The sockets in Linux's {@code /proc}.
     *
     * @param process the directory of a process
     */
    record Proc(Path process) implements ListeningSockets {
        private static final int LOCAL_ADDRESS = 1;
        private static final int STATE = 3;
        private static final int INODE = 9;
        private static final String LISTENING = "0A";
        private static final int WORD_DIGITS = 8;

        @Override
        public List<InetSocketAddress> ofProcess() throws IOException {
            Set<String> open = openFiles();
            Map<String, InetSocketAddress> sockets = read(any -> true);
            sockets.keySet().retainAll(open);
            return List.copyOf(sockets.values());
        }

        @Override
        public List<InetSocketAddress> onPort(int port) throws IOException {
            return List.copyOf(read(socket -> socket.getPort() == port).values());
        }

        private Set<String> openFilesIfAlive() {
            try {
                return openFiles();
            } catch (IOException endedOrHidden) {
                return Set.of();
            }
        }

        private Set<String> openFiles() throws IOException {
            Set<String> targets = new HashSet<>();
            try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
                for (Path descriptor : descriptors) {
                    try {
                        targets.add(Files.readSymbolicLink(descriptor).toString());
                    } catch (NoSuchFileException closedMeanwhile) {
                        // It was not a listening socket, or it is not one any more.
                    }
                }
            }
            return targets;
        }

        /** Returns the sockets by the names to which their descriptors link. */
        private Map<String, InetSocketAddress> read(Predicate<InetSocketAddress> filter) throws IOException {
            Map<String, InetSocketAddress> found = new LinkedHashMap<>();
            read(process.resolve("net/tcp"), found);
            // A system without IPv6 lacks the second table.
            if (Files.exists(process.resolve("net/tcp6"))) {
                read(process.resolve("net/tcp6"), found);
            }
            found.values().removeIf(filter.negate());
            return found;
        }

        /** Listening sockets come first, so the thousands of connections after them needn't be read. */
        private static void read(Path table, Map<String, InetSocketAddress> found) throws IOException {
            try (BufferedReader lines = Files.newBufferedReader(table, StandardCharsets.US_ASCII)) {
                lines.readLine();
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    String[] columns = line.strip().split("\\s+", -1);
                    if (!columns[STATE].equals(LISTENING)) {
                        return;
                    }
                    found.put("socket:[" + columns[INODE] + "]", parse(columns[LOCAL_ADDRESS]));
                }
            }
        }

        /** Parses an address, which is written as 32-bit words in the machine's byte order. */
        private static InetSocketAddress parse(String text) throws IOException {
            int colon = text.indexOf(':');
            ByteBuffer address = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
            for (int i = 0; i < colon; i += WORD_DIGITS) {
                address.putInt(Integer.parseUnsignedInt(text.substring(i, i + WORD_DIGITS), 16));
            }
            return new InetSocketAddress(
                    InetAddress.getByAddress(address.array()), Integer.parseInt(text.substring(colon + 1), 16));
        }
    }
}
