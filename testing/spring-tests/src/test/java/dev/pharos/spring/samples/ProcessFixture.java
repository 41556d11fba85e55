package dev.pharos.spring.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs programs as processes, and calls them. */
abstract class ProcessFixture {
    private final List<Process> processes = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    final List<String> failures = new CopyOnWriteArrayList<>();
    final AtomicInteger calls = new AtomicInteger();
    final ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    record Program(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log, StandardCharsets.ISO_8859_1);
        }

        void awaitOutput(String text) {
            await(text + " in " + log).until(() -> {
                boolean wasAlive = process.isAlive();
                boolean found = output().contains(text);
                assertThat(found || wasAlive).as(output()).isTrue();
                return found;
            });
        }

        void stop() throws InterruptedException {
            process.destroy();
            process.waitFor();
        }

        void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }
    }

    @BeforeAll
    static void waitPatiently() {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(3));
    }

    @AfterEach
    void stopAll() throws InterruptedException {
        caller.shutdownNow();
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    void awaitMoreCalls() {
        int before = calls.get();
        await().until(() -> calls.get() > before + 20);
    }

    /** Returns the body, or what went wrong. */
    String get(String url) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .timeout(Duration.ofMinutes(1))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException | InterruptedException failure) {
            return failure.toString();
        }
    }

    Program start(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duser.home=" + folder,
                "-Djava.io.tmpdir=" + folder));
        command.addAll(arguments);
        Path log = folder.resolve(processes.size() + ".log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(process);
        return new Program(process, log);
    }

    /** Starts one of the applications in spring-apps. Its properties are separated by white space. */
    Program app(String module, String properties) throws IOException {
        return app(module, Files.readString(Path.of("../spring-apps", module, "target/libraries")), properties);
    }

    Program app(String module, String libraries, String properties) throws IOException {
        return start(Stream.concat(
                        Stream.of(
                                "-cp",
                                "../spring-apps/" + module + "/target/classes" + File.pathSeparator + libraries.strip(),
                                "app.Application",
                                "--server.address=127.0.0.1"),
                        Stream.of(properties.strip().split("\\s+")).map(property -> "--" + property))
                .toList());
    }

    /** Runs {@code pharos config}, and returns what it prints. */
    String config(String endpoint, int status, String words) throws IOException, InterruptedException {
        Program command = start(Stream.concat(
                        Stream.of(
                                "-cp",
                                System.getProperty("java.class.path"),
                                "dev.pharos.cli.pharos.PharosMain",
                                "config",
                                "--endpoints",
                                endpoint),
                        Stream.of(words.split(" ")))
                .toList());
        assertThat(command.process().waitFor()).as(command.output()).isEqualTo(status);
        return command.output();
    }
}
