package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The resources that a server process uses.
 *
 * @param heapBytes the objects that are still in use after a full garbage collection
 * @param directBytes the buffers outside the heap, without the memory of the native store
 * @param sockets the open connections and the listening sockets
 */
public record ProcessResources(
        long heapBytes, long directBytes, long residentBytes, int threads, int files, int sockets) {
    private static final Pattern HEAP = Pattern.compile("Total +\\d+ +(\\d+)");
    private static final Pattern CONNECTIONS =
            Pattern.compile("(\\d+) +\\d+ +io\\.netty\\S+\\.(Epoll|Nio)SocketChannel\\s");

    /** The collector leaves some dead space in place, which newer JDKs list as objects. */
    private static final Pattern DEAD_SPACE = Pattern.compile("(\\d+) +\\S*jdk\\.internal\\.vm\\.Filler");

    private static final Pattern DIRECT = Pattern.compile("Other \\(reserved=(\\d+)KB");

    /**
     * Measures a server. It needs the settings of {@link ServerSettings#fixedMemory}, or at least the same native
     * memory tracking.
     */
    public static ProcessResources of(TestServerProcess server) {
        long pid = server.pid();
        String report = jcmd(pid, "GC.class_histogram\nVM.native_memory");
        return new ProcessResources(
                number(HEAP, report) - sum(DEAD_SPACE, report),
                number(DIRECT, report) * 1024,
                server.residentBytes(),
                list(pid, "task").size(),
                list(pid, "fd").size() - sockets(pid),
                sockets(pid));
    }

    /** Counts the connections, open or closed, that a full garbage collection cannot free. */
    public static long connectionsInHeap(long pid) {
        String report = jcmd(pid, "GC.class_histogram");
        assertThat(report).containsPattern(HEAP);
        return sum(CONNECTIONS, report);
    }

    public static int sockets(long pid) {
        return (int) list(pid, "fd").stream().filter(ProcessResources::isSocket).count();
    }

    private static boolean isSocket(Path open) {
        try {
            return Files.readSymbolicLink(open).toString().startsWith("socket:");
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    private static List<Path> list(long pid, String folder) {
        Prerequisites.linux("/proc");
        try (Stream<Path> entries = Files.list(Path.of("/proc/" + pid + "/" + folder))) {
            return entries.toList();
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }

    /** Runs diagnostic commands, one in each line. Each call starts a JVM, which costs more than the commands. */
    private static String jcmd(long pid, String commands) {
        try {
            Process jcmd = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "jcmd")
                                    .toString(),
                            "-J-XX:TieredStopAtLevel=1",
                            "-J-XX:+UseSerialGC",
                            Long.toString(pid),
                            commands)
                    .redirectErrorStream(true)
                    .start();
            return new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static long number(Pattern pattern, String said) {
        Matcher found = pattern.matcher(said);
        if (!found.find()) {
            throw new AssertionError("no " + pattern + " in " + said);
        }
        return Long.parseLong(found.group(1));
    }

    private static long sum(Pattern pattern, String said) {
        return pattern.matcher(said)
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    @Override
    public String toString() {
        return "heap " + kib(heapBytes) + ", direct " + kib(directBytes) + ", resident " + kib(residentBytes) + ", "
                + threads + " threads, " + files + " files, " + sockets + " sockets";
    }

    private static String kib(long bytes) {
        return bytes / 1024 + " KiB";
    }
}
