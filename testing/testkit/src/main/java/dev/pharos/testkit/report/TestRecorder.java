package dev.pharos.testkit.report;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Records for {@link TestSummary} how long each test class takes, and which tests are skipped. JUnit finds it as a
 * service. It does nothing unless the system property {@code pharos.test.records} names a folder.
 */
public final class TestRecorder implements TestExecutionListener {
    /** The unit of the times in {@code /proc}. */
    private static final double TICKS_PER_SECOND = 100;

    private final String folder = System.getProperty("pharos.test.records", "");
    private final Map<String, double[]> starts = new ConcurrentHashMap<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        // A class is directly below its engine.
        if (test.getUniqueIdObject().getSegments().size() == 2) {
            starts.put(test.getUniqueId(), new double[] {System.nanoTime() / 1e9, processorSeconds()});
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        record("skipped", reason, className(test));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            record(
                    "skipped",
                    result.getThrowable().map(Throwable::getMessage).orElse("no reason is given"),
                    className(test));
        }
        double[] start = starts.remove(test.getUniqueId());
        if (start != null) {
            record(
                    "time",
                    String.valueOf(System.nanoTime() / 1e9 - start[0]),
                    String.valueOf(processorSeconds() - start[1]),
                    className(test));
        }
    }

    private static String className(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().get(1).getValue().replace("dev.pharos.", "");
    }

    /** Returns the time of this JVM and of its child processes that have ended. */
    private static double processorSeconds() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                            .skip(11)
                            .limit(4)
                            .mapToLong(Long::parseLong)
                            .sum()
                    / TICKS_PER_SECOND;
        } catch (IOException notLinux) {
            return 0;
        }
    }

    private void record(String... fields) {
        if (folder.isEmpty()) {
            return;
        }
        String line =
                Stream.of(fields).map(field -> field.replaceAll("\\s+", " ")).collect(Collectors.joining("\t"));
        try {
            Path file = Files.createDirectories(Path.of(folder))
                    .resolve(ProcessHandle.current().pid() + ".tsv");
            Files.write(file, List.of(line), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
