package dev.pharos.testkit.report;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Ends Maven's output with the slowest test classes, and with what was skipped. It runs inside Maven before the first
 * test, and prints when Maven exits, so also after a failure. By then its class loader is closed, so it uses no other
 * class of ours.
 *
 * <p>It also fails a build that ran no test at all. Surefire can't do that, because it sees one module at a time, and a
 * selection usually matches nothing in most modules.
 */
public final class TestSummary {
    private static final int SLOWEST = 5;
    private static final String NO_TEST =
            "%nERROR: No test ran. Unless the build failed above, check the classes of -Dtest and the tags \"%s\".%n";

    private TestSummary() {}

    /**
     * Deletes the records of the last run, and prepares the summary.
     *
     * @param arguments the folder of {@link TestRecorder}, the tag expression that selects the tests, and the
     *     value of {@code skipTests}
     */
    public static void main(String... arguments) throws IOException {
        Path folder = Files.createDirectories(Path.of(arguments[0]));
        for (Path old : files(folder)) {
            Files.delete(old);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                String summary = of(folder, arguments[1]);
                boolean isMistake = summary.isEmpty() && !Boolean.parseBoolean(arguments[2]);
                String text = isMistake ? NO_TEST.formatted(arguments[1]) : summary;
                new FileOutputStream(FileDescriptor.out).write(text.getBytes(StandardCharsets.UTF_8));
                if (isMistake) {
                    Runtime.getRuntime().halt(1);
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }));
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    /** Returns the summary; empty if no test has run. */
    static String of(Path folder, String selection) throws IOException {
        List<String[]> times = new ArrayList<>();
        Map<String, Set<String>> skipped = new TreeMap<>();
        for (Path file : files(folder)) {
            for (String line : Files.readAllLines(file)) {
                String[] fields = line.split("\t", -1);
                if (fields[0].equals("time")) {
                    times.add(fields);
                } else if (fields[0].equals("skipped")) {
                    skipped.computeIfAbsent(fields[1], reason -> new TreeSet<>())
                            .add(fields[2].replaceFirst(".*\\.", ""));
                }
            }
        }
        if (times.isEmpty()) {
            return "";
        }
        times.sort(Comparator.comparingDouble(fields -> -Double.parseDouble(fields[1])));
        StringBuilder text =
                new StringBuilder("\nThe slowest of " + times.size() + " test classes (all are in " + folder + "):\n");
        times.stream()
                .limit(SLOWEST)
                .forEach(fields -> text.append("  %4.0f s, %3.0f s of a processor: %s%n"
                        .formatted(Double.parseDouble(fields[1]), Double.parseDouble(fields[2]), fields[3])));
        text.append(skipped.isEmpty() ? "No test was skipped.\n" : "Skipped:\n");
        skipped.forEach((reason, classes) -> text.append("  " + reason + " (" + String.join(", ", classes) + ")\n"));
        return text + "The selected tags were \"" + selection + "\". docs/internals/testing.md describes all tiers.\n";
    }
}
