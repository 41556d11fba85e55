package dev.pharos.system;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Samples what Java processes use, finds rising trends, and plots the samples. */
final class ResourceMonitor {
    private static final double MIB = 1 << 20;
    private static final int CELL_WIDTH = 190;
    private static final int CELL_HEIGHT = 84;
    private static final int LABEL_WIDTH = 120;
    private static final int PLOT_WIDTH = 165;
    private static final int PLOT_HEIGHT = 58;

    private final List<Subject> subjects = new ArrayList<>();

    /** A resource, with the growth that is considered noise: a share of its level, plus an absolute amount. */
    enum Measure {
        HEAP("heap after collection, MiB", 0.05, 2),
        RESIDENT("resident memory, MiB", 0.05, 16),
        THREADS("threads", 0.05, 4),
        FILES("file descriptors", 0.05, 8),
        DISK("disk, MiB", 0.10, 16),
        LATENCY("p99 latency, ms", 1.00, 20);

        private final String label;
        private final double share;
        private final double amount;

        Measure(String label, double share, double amount) {
            this.label = label;
            this.share = share;
            this.amount = amount;
        }

        /**
         * Returns whether a series keeps growing after its first quarter, in which caches fill and code is compiled.
         * The minima ignore the spikes of faults and the phase of a sawtooth. A single step is no trend, so both later
         * quarters must have grown.
         */
        boolean isRising(List<Double> series) {
            int quarter = series.size() / 4;
            if (quarter < 2) {
                return false;
            }
            double second = Collections.min(series.subList(quarter, 2 * quarter));
            double third = Collections.min(series.subList(2 * quarter, 3 * quarter));
            double fourth = Collections.min(series.subList(3 * quarter, series.size()));
            double noise = second * share + amount;
            return fourth - second > noise && Math.min(third - second, fourth - third) > noise / 4;
        }
    }

    private record Sample(Duration time, double value) {}

    private record Subject(Node node, Optional<Path> files, DoubleSupplier p99, Map<Measure, List<Sample>> samples) {
        void record(Measure measure, Duration time, double value) {
            if (!Double.isNaN(value)) {
                samples.computeIfAbsent(measure, key -> new ArrayList<>()).add(new Sample(time, value));
            }
        }
    }

    /**
     * Adds a process.
     *
     * @param files the directory of its data, if it has one
     * @param p99 returns the latency in milliseconds since the previous sample, or NaN
     */
    void add(Node node, Optional<Path> files, DoubleSupplier p99) {
        subjects.add(new Subject(node, files, p99, new EnumMap<>(Measure.class)));
    }

    void sample(Duration time) throws IOException, AttachNotSupportedException {
        subjects.forEach(subject -> subject.record(Measure.LATENCY, time, subject.p99.getAsDouble()));
        for (Subject subject : subjects) {
            subject.node.requireRunning();
            Path process = Path.of("/proc/" + subject.node.pid());
            subject.record(Measure.RESIDENT, time, status(process, "VmRSS:") / 1024.0);
            subject.record(Measure.THREADS, time, (double) status(process, "Threads:"));
            try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
                subject.record(Measure.FILES, time, (double) descriptors.count());
            }
            subject.record(Measure.HEAP, time, heapAfterCollection(subject.node) / MIB);
            subject.files.ifPresent(files -> subject.record(Measure.DISK, time, size(files) / MIB));
        }
    }

    private static long status(Path process, String field) throws IOException {
        return Files.readAllLines(process.resolve("status")).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    @SuppressWarnings("BanJNDI") // The address comes from a process that this test has started.
    private static long heapAfterCollection(Node node) throws IOException, AttachNotSupportedException {
        VirtualMachine jvm = VirtualMachine.attach(Long.toString(node.pid()));
        try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()))) {
            MemoryMXBean memory =
                    ManagementFactory.getPlatformMXBean(connector.getMBeanServerConnection(), MemoryMXBean.class);
            memory.gc();
            return memory.getHeapMemoryUsage().getUsed();
        } finally {
            jvm.detach();
        }
    }

    private static double size(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return (double) files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException | UncheckedIOException deletedMeanwhile) {
            return Double.NaN;
        }
    }

    /** Returns the processes and resources that keep growing. */
    List<String> risingTrends() {
        List<String> rising = new ArrayList<>();
        for (Subject subject : subjects) {
            subject.samples.forEach((measure, samples) -> {
                if (isRising(measure, samples)) {
                    rising.add(subject.node.name() + ": " + measure.label);
                }
            });
        }
        return rising;
    }

    private static boolean isRising(Measure measure, List<Sample> samples) {
        return measure.isRising(samples.stream().map(Sample::value).toList());
    }

    /** Returns an SVG image with a row for each process and a column for each resource. Rising trends are red. */
    String plot(Duration duration) {
        StringBuilder svg = new StringBuilder(format(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='11'>%n"
                        + "<rect width='100%%' height='100%%' fill='white'/>%n"
                        + "<text x='8' y='16'>Each chart spans %d minutes. Its axis starts at 0, and its maximum is"
                        + " printed above it.</text>%n",
                LABEL_WIDTH + Measure.values().length * CELL_WIDTH,
                50 + subjects.size() * CELL_HEIGHT,
                duration.toMinutes()));
        int x = LABEL_WIDTH;
        for (Measure measure : Measure.values()) {
            svg.append(format("<text x='%d' y='38' font-weight='bold'>%s</text>%n", x, measure.label));
            int y = 60;
            for (Subject subject : subjects) {
                if (x == LABEL_WIDTH) {
                    svg.append(
                            format("<text x='8' y='%d' font-weight='bold'>%s</text>%n", y + 32, subject.node.name()));
                }
                if (subject.samples.containsKey(measure)) {
                    svg.append(format("<g transform='translate(%d,%d)'>", x, y))
                            .append(chart(measure, subject.samples.get(measure), duration))
                            .append("</g>\n");
                }
                y += CELL_HEIGHT;
            }
            x += CELL_WIDTH;
        }
        return svg.append("</svg>\n").toString();
    }

    private static String chart(Measure measure, List<Sample> samples, Duration duration) {
        double max =
                Math.max(0.1, samples.stream().mapToDouble(Sample::value).max().orElseThrow());
        StringBuilder points = new StringBuilder();
        for (Sample sample : samples) {
            points.append(format(
                    "%.1f,%.1f ",
                    (double) PLOT_WIDTH * sample.time.toMillis() / duration.toMillis(),
                    PLOT_HEIGHT * (1 - sample.value / max)));
        }
        return format(
                "<rect width='%d' height='%d' fill='#f3f4f6'/><text y='-4' fill='#555'>%.1f</text>"
                        + "<polyline fill='none' stroke='%s' points='%s'/>",
                PLOT_WIDTH, PLOT_HEIGHT, max, isRising(measure, samples) ? "#c62828" : "#283593", points);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path of the tests.
    private static String format(String template, Object... values) {
        return String.format(Locale.ROOT, template, values);
    }
}
