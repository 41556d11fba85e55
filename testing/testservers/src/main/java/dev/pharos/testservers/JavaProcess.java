package dev.pharos.testservers;

import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.process.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs a main class of this class path in its own process, which can be killed, suspended and resumed. */
public final class JavaProcess implements AutoCloseable {
    private final Process process;

    private JavaProcess(Process process) {
        this.process = process;
    }

    /**
     * Starts a process.
     *
     * @param log the file for its output
     */
    public static JavaProcess start(Class<?> main, Path log, String... arguments) {
        return start(main, log, Map.of(), arguments);
    }

    public static JavaProcess start(Class<?> main, Path log, Map<String, String> environment, String... arguments) {
        List<String> command = TestJvm.command(main.getName(), "-Xmx256m");
        command.addAll(List.of(arguments));
        try {
            Files.createDirectories(log.toAbsolutePath().getParent());
            ProcessBuilder program = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(log.toFile()));
            // They would name the port to register.
            program.environment().keySet().removeAll(Set.of("SERVER_PORT", "PORT"));
            program.environment().putAll(environment);
            return new JavaProcess(program.start());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Sends SIGTERM and waits for the end of the process. */
    public void terminate() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }

    long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    public void pause() throws InterruptedException {
        Signals.send("STOP", process);
    }

    public void resume() throws InterruptedException {
        Signals.send("CONT", process);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
