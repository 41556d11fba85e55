package dev.pharos.cli.launch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs {@code bin/pharos} with a minimal environment, and creates the files that the script looks for. */
final class Launcher {
    static final Path SCRIPT = Path.of("..", "bin", "pharos").toAbsolutePath().normalize();

    private Launcher() {}

    /** A running process. */
    record Started(Process process) {
        Ended await() throws IOException, InterruptedException {
            String out = new String(process.getInputStream().readAllBytes(), UTF_8);
            String err = new String(process.getErrorStream().readAllBytes(), UTF_8);
            return new Ended(process.waitFor(), out, err, process.pid());
        }
    }

    /** The result of a process. */
    record Ended(int exitCode, String out, String err, long pid) {}

    static Started start(Path script, Path folder, Map<String, String> environment, String... arguments)
            throws IOException {
        Prerequisites.linux("the shell scripts");
        List<String> command = new ArrayList<>(List.of(script.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        return new Started(process);
    }

    static Ended run(Path script, Path folder, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        return start(script, folder, environment, arguments).await();
    }

    /** Waits for the training run that the first start of a member leaves behind. It holds the lock of the build. */
    static void awaitTrainingRun(Path tree) throws IOException, InterruptedException {
        Path lock = tree.resolve("target/build.lock");
        if (Files.exists(lock)) {
            run(Path.of("flock"), tree, Map.of(), lock.toString(), "true");
        }
    }

    static Path program(Path file, String text) throws IOException {
        Prerequisites.linux("the shell scripts");
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return file;
    }

    /** Replaces the program {@code java} with a script, except for the build, which needs a real JVM. */
    static void fakeJava(Path home, String script) throws IOException {
        program(
                home.resolve("bin/java"),
                "case $* in *BuildSourceTree.java*) exec " + TestJvm.JAVA + " \"$@\"; esac\n" + script);
    }

    /** Creates a fake Java installation that prints how it was called. */
    static Path java(Path home, String version) throws IOException {
        fakeJava(home, """
                echo "pid=$$"
                echo "arenas=$MALLOC_ARENA_MAX"
                echo "tool-options=$JAVA_TOOL_OPTIONS"
                for each in "$@"; do echo "<$each>"; done
                """);
        program(home.resolve("bin/javac"), "");
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
        return home;
    }

    /** Copies a script, and the files that it sources, into a source tree or a distribution. */
    static Path install(Path root, String name) throws IOException {
        Path libexec = Files.createDirectories(root.resolve("bin/libexec"));
        try (Stream<Path> files = Files.list(SCRIPT.resolveSibling("libexec"))) {
            for (Path file : files.toList()) {
                Files.copy(file, libexec.resolve(file.getFileName()));
            }
        }
        return Files.copy(SCRIPT.resolveSibling(name), libexec.resolveSibling(name));
    }
}
