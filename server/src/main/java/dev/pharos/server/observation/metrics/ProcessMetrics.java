package dev.pharos.server.observation.metrics;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Metrics of the process, read from {@code /proc} at each scrape. On systems without {@code /proc}, the metrics that
 * need it are left out.
 */
final class ProcessMetrics extends MetricRegistry {
    private static final double BYTES_PER_KIB = 1024;
    private static final double UNLIMITED = Math.pow(2, 64);

    private final Path proc;

    /** @param proc the directory of the process, such as {@code /proc/self} */
    ProcessMetrics(Path proc) {
        this.proc = proc;
        counterFrom("process_cpu_seconds_total", "Seconds of processor time used.", ProcessMetrics::cpuSeconds);
        gaugeFrom(
                "process_start_time_seconds", "Unix time at which the process started.", ProcessMetrics::startSeconds);
        gaugeFrom("process_resident_memory_bytes", "Resident memory in bytes.", () -> status("VmRSS"));
        gaugeFrom("process_virtual_memory_bytes", "Virtual memory in bytes.", () -> status("VmSize"));
        gaugeFrom(
                "process_virtual_memory_max_bytes",
                "Limit of virtual memory in bytes.",
                () -> limit("Max address space"));
        gaugeFrom("go_threads", "Threads of the process.", () -> number("status", "^Threads:\\s+(\\d+)$"));
        counterFrom("process_network_receive_bytes_total", "Bytes received over IP.", () -> octets("InOctets"));
        counterFrom("process_network_transmit_bytes_total", "Bytes sent over IP.", () -> octets("OutOctets"));
        gaugeFrom("process_open_fds", "Open file descriptors.", this::openFiles);
        gaugeFrom("process_max_fds", "Limit of open file descriptors.", () -> limit("Max open files"));
        gaugeFrom("os_fd_used", "Open file descriptors.", this::openFiles);
        gaugeFrom("os_fd_limit", "Limit of open file descriptors.", () -> limit("Max open files"));
    }

    private static OptionalDouble cpuSeconds() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(used -> OptionalDouble.of(used.toMillis() / 1e3))
                .orElseGet(OptionalDouble::empty);
    }

    private static OptionalDouble startSeconds() {
        return ProcessHandle.current()
                .info()
                .startInstant()
                .map(start -> OptionalDouble.of(start.toEpochMilli() / 1e3))
                .orElseGet(OptionalDouble::empty);
    }

    /** Reads a line like {@code VmRSS: 1234 kB}, in bytes. */
    OptionalDouble status(String key) {
        OptionalDouble kib = number("status", "^" + Pattern.quote(key) + ":\\s+(\\d+) kB$");
        return kib.isPresent() ? OptionalDouble.of(kib.getAsDouble() * BYTES_PER_KIB) : kib;
    }

    private OptionalDouble number(String file, String line) {
        Matcher found = Pattern.compile(line, Pattern.MULTILINE).matcher(read(file));
        return found.find() ? OptionalDouble.of(Double.parseDouble(found.group(1))) : OptionalDouble.empty();
    }

    /**
     * Reads a value from the two lines {@code IpExt: NAME NAME ...} and {@code IpExt: NUMBER NUMBER ...}. They cover
     * the whole network namespace, which other processes may share.
     */
    OptionalDouble octets(String key) {
        List<String> lines = read("net/netstat")
                .lines()
                .filter(line -> line.startsWith("IpExt:"))
                .toList();
        if (lines.size() != 2) {
            return OptionalDouble.empty();
        }
        int column = List.of(lines.get(0).split(" ")).indexOf(key);
        String[] numbers = lines.get(1).split(" ", -1);
        return column >= 0 && column < numbers.length
                ? OptionalDouble.of(Double.parseDouble(numbers[column]))
                : OptionalDouble.empty();
    }

    /** Reads the soft limit from a line like {@code Max open files 1024 4096 files}. */
    OptionalDouble limit(String key) {
        Pattern line = Pattern.compile("(?m)^" + Pattern.quote(key) + "\\s+(\\d+|unlimited)\\s");
        Matcher found = line.matcher(read("limits"));
        if (!found.find()) {
            return OptionalDouble.empty();
        }
        String soft = found.group(1);
        return OptionalDouble.of(soft.equals("unlimited") ? UNLIMITED : Double.parseDouble(soft));
    }

    OptionalDouble openFiles() {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(proc.resolve("fd"))) {
            // The directory stream itself is one of them.
            long count = -1;
            for (Path ignored : open) {
                count++;
            }
            return OptionalDouble.of((double) count);
        } catch (IOException e) {
            // This system has no such directory, so the sample is left out.
            return OptionalDouble.empty();
        }
    }

    private String read(String file) {
        try {
            return Files.readString(proc.resolve(file));
        } catch (IOException e) {
            // This system has no such file, so its samples are left out.
            return "";
        }
    }
}
