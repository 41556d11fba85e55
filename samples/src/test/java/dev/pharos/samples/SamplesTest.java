package dev.pharos.samples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs every sample, and checks its output and its length. */
@Timeout(120)
final class SamplesTest {
    private static final Path SOURCES = Path.of("src/main/java/dev/pharos/samples");
    private static final int MAX_LINES = 80;

    private static final Map<SampleCluster.SampleBody, List<String>> SAMPLES = Map.of(
            KvSample::main, List.of("hello", "changed: true", "changed again: false", "before: hello"),
            WatchSample::main, List.of("config/colour = red", "config/colour = green", "config/colour deleted"),
            LockSample::main, List.of("all is well"),
            SemaphoreSample::main, List.of("two permits acquired: true", "a third must wait: true"),
            SessionSample::main, List.of("exists: true", "exists again: true", "exists after close: false"),
            QueueSample::main, List.of("booked coffee", "booked tea"),
            ElectionSample::main, List.of("written by the leader: true", "written after resigning: false"),
            LeaderSample::main, List.of("cleaned: true", "leader until closed: true"),
            TopicSample::main, List.of("the ship has left", "the ship has arrived"));

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws InterruptedException {
        cluster = LocalCluster.start(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> each_sample_prints_the_expected_output() {
        return SAMPLES.entrySet().stream()
                .map(sample -> DynamicTest.dynamicTest(
                        String.join(", ", sample.getValue()),
                        () -> assertThat(outputOf(sample.getKey(), cluster.clientUrl()))
                                .containsExactlyElementsOf(sample.getValue())));
    }

    @Test
    void a_sample_without_endpoints_starts_its_own_server() throws Exception {
        assertThat(outputOf(KvSample::main)).startsWith("hello");
    }

    @Test
    void all_samples_are_tested_and_short() throws IOException {
        try (Stream<Path> files = Files.list(SOURCES)) {
            List<Path> samples = files.filter(file -> file.toString().endsWith("Sample.java"))
                    .toList();
            assertThat(samples).hasSameSizeAs(SAMPLES.keySet());
            for (Path sample : samples) {
                assertThat(Files.readAllLines(sample)).as(sample.toString()).hasSizeLessThan(MAX_LINES);
            }
        }
    }

    private static List<String> outputOf(SampleCluster.SampleBody sample, String... endpoints)
            throws InterruptedException {
        PrintStream original = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            sample.run(endpoints);
        } finally {
            System.setOut(original);
        }
        return output.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
