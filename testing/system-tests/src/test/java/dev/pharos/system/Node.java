package dev.pharos.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.process.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A process that a test starts, pauses, kills and starts again. Its output is appended to a log file. */
final class Node implements AutoCloseable {
    /** The source tree of this build. */
    static final Path CURRENT = Path.of("../..").toAbsolutePath().normalize();

    private static final long EXIT_TIMEOUT_MINUTES = 10;

    private final String name;
    private final Path log;
    private final ProcessBuilder builder;
    private Process process;

    Node(String name, Path directory, List<String> command, Map<String, String> environment) throws IOException {
        this.name = name;
        this.log = directory.resolve(name + ".log");
        this.builder = new ProcessBuilder(new ArrayList<>(command))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log.toFile()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        this.process = builder.start();
    }

    /** Returns the command for a launcher of a source tree. The line has the launcher's name and its arguments. */
    static List<String> launcher(Path tree, String line) {
        List<String> command = new ArrayList<>(List.of(line.strip().split("\\s+")));
        command.set(0, tree.resolve("bin").resolve(command.get(0)).toString());
        return command;
    }

    /** Returns the command for an application of this module. */
    static List<String> application(Class<?> main, Object... arguments) {
        return Stream.concat(
                        TestJvm.command(main.getName(), "-Xmx96m").stream(),
                        Stream.of(arguments).map(String::valueOf))
                .toList();
    }

    String name() {
        return name;
    }

    long pid() {
        return process.pid();
    }

    void restart() throws IOException {
        assertThat(process.isAlive()).as("%s is still running", name).isFalse();
        process = builder.start();
    }

    /** Starts the process again with the launcher of another source tree. */
    void restartFrom(Path tree) throws IOException {
        Path launcher = Path.of(builder.command().get(0)).getFileName();
        builder.command().set(0, tree.resolve("bin").resolve(launcher).toString());
        restart();
    }

    String output() {
        try {
            return Files.readString(log, StandardCharsets.ISO_8859_1);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void requireRunning() {
        assertThat(process.isAlive()).as("%s is running; see %s", name, log).isTrue();
    }

    void awaitOutput(String text) {
        Await.until(text + " in " + log, () -> {
            requireRunning();
            return output().contains(text);
        });
    }

    void pause(Duration duration) {
        Signals.send("STOP", process);
        Pause.millis(duration.toMillis());
        Signals.send("CONT", process);
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Sends SIGTERM, and waits until the process has exited. */
    void stop() throws InterruptedException {
        Signals.send("TERM", process);
        awaitExit();
    }

    /** Closes the standard input, requires a successful exit, and returns the output. */
    String finish() throws IOException, InterruptedException {
        process.getOutputStream().close();
        awaitExit();
        assertThat(process.exitValue())
                .as(() -> "the exit status of " + name + ", which wrote:\n" + output())
                .isZero();
        return output();
    }

    private void awaitExit() throws InterruptedException {
        assertThat(process.waitFor(EXIT_TIMEOUT_MINUTES, TimeUnit.MINUTES))
                .as("%s exits; see %s", name, log)
                .isTrue();
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        kill();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
