package dev.pharos.samples.demo;

import dev.pharos.samples.demo.ChildProcessMain.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A child JVM with this class path, which exits together with this process.
 *
 * @param name for messages
 * @param log file with its output
 */
record JavaProcess(String name, Process process, Path log) implements AutoCloseable {
    /** A terminal sends Ctrl-C to all of its processes. Only the demo should receive it, and stop the others. */
    private static final List<String> IGNORE_CTRL_C = List.of("sh", "-c", "trap '' INT; exec \"$0\" \"$@\"");

    private static final List<String> JAVA = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            // The launcher has unpacked the native libraries there; otherwise each process would do it again.
            "-Djava.library.path=" + System.getProperty("java.library.path", ""),
            "-cp",
            System.getProperty("java.class.path"),
            ChildProcessMain.class.getName());

    private static final int LAST_LINES = 5;
    private static final int LINE_LENGTH = 300;
    private static final int SUMMARY_LENGTH = 50;
    private static final Pattern MESSAGE = Pattern.compile("\"msg\":\"([^\"]*)\"");

    static JavaProcess start(Part part, String name, Path directory, List<String> arguments) {
        List<String> command = new ArrayList<>(IGNORE_CTRL_C);
        command.addAll(JAVA);
        command.add(part.name());
        command.addAll(arguments);
        Path log = directory.resolve(name + ".log");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(log.toFile()))
                    .start();
            return new JavaProcess(name, process, log);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /**
     * Describes a process that isn't ready.
     *
     * @throws DemoFailedException if the process has ended
     */
    String progress() {
        List<String> output = lastLines();
        if (!process.isAlive()) {
            throw new DemoFailedException(name + " has exited with status " + process.exitValue()
                    + (output.isEmpty() ? " without output" : ":\n" + String.join("\n", output)));
        }
        return name + (output.isEmpty() ? " is starting" : " is starting: " + summary(output.get(output.size() - 1)));
    }

    /** The message of a JSON log line, or the line itself. */
    private static String summary(String line) {
        Matcher message = MESSAGE.matcher(line);
        String text = message.find() ? message.group(1) : line;
        return text.substring(0, Math.min(SUMMARY_LENGTH, text.length()));
    }

    private List<String> lastLines() {
        try {
            List<String> lines = Files.readAllLines(log);
            return lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()).stream()
                    .map(line -> line.substring(0, Math.min(LINE_LENGTH, line.length())))
                    .toList();
        } catch (IOException unreadable) {
            return List.of(unreadable.toString());
        }
    }

    /** Stops the process with SIGTERM, and waits until it has exited. */
    void stop() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }

    /** Kills the process and its child processes with SIGKILL. */
    @Override
    public void close() {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
