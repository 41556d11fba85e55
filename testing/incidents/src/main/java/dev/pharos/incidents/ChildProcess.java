package dev.pharos.incidents;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Joiner;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A child process. The benchmark's own programs answer each line on their standard input with one line. */
final class ChildProcess implements AutoCloseable {
    private final Process process;
    private final Path log;

    /** Executes a command in a child. */
    interface Interpreter {
        String execute(String[] words) throws Exception;
    }

    private ChildProcess(ProcessBuilder builder, Path directory, String name) throws IOException {
        this.log = directory.resolve(name + ".log");
        builder.environment().put("PHAROS_CACHE_DIR", directory.resolve("cache").toString());
        this.process = builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    static ChildProcess server(Path directory, String name, String... command) throws IOException {
        File log = directory.resolve(name + ".log").toFile();
        return new ChildProcess(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log)),
                directory,
                name);
    }

    /** The optimizing compilers of a dozen JVMs would delay more calls than the incidents do. */
    static ChildProcess program(Path directory, String name, List<String> launcher, Class<?> main) throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of(
                "java",
                "-Xmx256m",
                "-Xmn32m",
                "-XX:MetaspaceSize=256m",
                // With two processors, the JDK would start a thread for each HTTP response.
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        return new ChildProcess(new ProcessBuilder(command), directory, name);
    }

    /** Runs the loop of a child, until its parent ends. */
    static void serve(Interpreter interpreter) throws IOException {
        PrintStream answers = System.out;
        System.setOut(System.err);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            try {
                answers.println(interpreter.execute(line.split(" ", -1)));
            } catch (Exception failure) {
                System.getLogger("incidents").log(System.Logger.Level.ERROR, line, failure);
                break;
            }
        }
        Runtime.getRuntime().halt(1);
    }

    static void shell(String script) throws IOException, InterruptedException {
        if (new ProcessBuilder("sh", "-ec", script).inheritIO().start().waitFor() != 0) {
            throw new IOException("failed: " + script);
        }
    }

    synchronized String ask(Object... words) throws IOException {
        process.outputWriter().append(Joiner.on(' ').join(words)).append('\n').flush();
        String answer = process.inputReader().readLine();
        if (answer == null) {
            throw new IOException("a process has ended; see " + log);
        }
        return answer;
    }

    long pid() {
        return process.pid();
    }

    void signal(String name) throws IOException, InterruptedException {
        shell("kill -" + name + " " + pid());
    }

    /** Kills the process and its descendants. */
    @Override
    public void close() {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
