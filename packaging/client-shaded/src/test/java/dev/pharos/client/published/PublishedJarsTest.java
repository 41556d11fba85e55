package dev.pharos.client.published;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.jvm.TestJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs an application with the published jars in a separate JVM, also next to other versions of their libraries. */
@Timeout(300)
@Tag("long")
final class PublishedJarsTest {
    private static final Path SHADED = Path.of(System.getProperty("pharos.shaded.jar"));
    private static final Path OLD = Path.of(System.getProperty("pharos.old.libraries"));
    private static final List<String> TESTS = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .toList();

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

    /** Returns the old libraries whose file names start with one of the names. */
    private static List<String> old(String... names) throws IOException {
        try (Stream<Path> jars = Files.list(OLD)) {
            return jars.filter(jar -> Arrays.stream(names)
                            .anyMatch(name -> jar.getFileName().toString().startsWith(name)))
                    .map(Path::toString)
                    .toList();
        }
    }

    /** Runs the application with other libraries in front of its own. Returns its output and its exit code. */
    private static String run(List<String> before, List<String> own) throws IOException, InterruptedException {
        String joined = Stream.concat(before.stream(), own.stream()).collect(Collectors.joining(File.pathSeparator));
        return run("-cp", joined, Application.class.getName());
    }

    private static String run(String... arguments) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "application", ".log");
        List<String> command = new ArrayList<>(List.of(TestJvm.JAVA));
        command.addAll(TestJvm.NO_WARNINGS);
        command.addAll(List.of(arguments));
        command.add(cluster.endpoint());
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (!process.waitFor(1, TimeUnit.MINUTES)) {
            process.destroyForcibly().waitFor();
        }
        return Files.readString(output) + "exit " + process.exitValue();
    }

    private static List<String> shaded() {
        String application = TESTS.stream()
                .filter(place -> place.endsWith("test-classes"))
                .findFirst()
                .orElseThrow();
        return List.of(SHADED.toString(), application);
    }

    @Test
    void the_shaded_jar_has_no_entries_that_could_clash() throws IOException {
        try (JarFile jar = new JarFile(SHADED.toFile())) {
            assertThat(jar.stream().filter(entry -> !entry.isDirectory()).map(entry -> entry.getName()))
                    .allMatch(name -> name.startsWith("dev/pharos/") || name.startsWith("META-INF/"))
                    .noneMatch(name -> name.startsWith("META-INF/native/"))
                    .contains("META-INF/LICENSE", "META-INF/NOTICE")
                    .filteredOn(name -> name.startsWith("META-INF/services/"))
                    .isNotEmpty()
                    .allMatch(name -> name.startsWith("META-INF/services/dev.pharos.shaded."));
        }
    }

    @Test
    void the_shaded_jar_needs_no_dependencies() throws IOException, InterruptedException {
        assertThat(run(List.of(), shaded())).isEqualTo("exit 0");
    }

    @Test
    void the_shaded_jar_works_with_old_libraries() throws IOException, InterruptedException {
        assertThat(run(old(""), shaded())).isEqualTo("exit 0");
    }

    @Test
    void the_plain_jars_work_with_old_libraries_that_fit_each_other() throws IOException, InterruptedException {
        assertThat(run(old("grpc", "netty", "guava", "protobuf-java-3"), TESTS)).endsWith("exit 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dev.pharos.discovery", "dev.pharos.shaded"})
    void an_application_runs_on_the_module_path_without_options(String module, @TempDir Path work) throws Exception {
        String libraries = module.endsWith("shaded")
                ? SHADED.toString()
                : Files.readString(SHADED.resolveSibling("runtime-classpath"));
        Path source = Path.of("src/test/java", Application.class.getName().replace('.', '/') + ".java");
        Path main = Files.writeString(
                work.resolve("Application.java"), Files.readString(source).replaceFirst("package .*;", "package app;"));
        Path descriptor =
                Files.writeString(work.resolve("module-info.java"), "module app { requires " + module + "; }");
        String classes = work.resolve("classes").toString();

        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-p",
                        libraries,
                        "-d",
                        classes,
                        descriptor.toString(),
                        main.toString());

        assertThat(status).isZero();
        assertThat(run("-p", libraries + File.pathSeparator + classes, "-m", "app/app.Application"))
                .endsWith("exit 0");
    }

    @Test
    void a_clash_is_explained() throws IOException, InterruptedException {
        assertThat(run(old("grpc-api"), TESTS))
                .contains(
                        "IncompatibleLibraryError",
                        "built with io.grpc 1.",
                        "grpc-api-1.60.1.jar",
                        "pharos-client-shaded");
        assertThat(run(old("protobuf-java-2"), TESTS)).contains("IncompatibleLibraryError", "protobuf-java-2.5.0.jar");
    }
}
