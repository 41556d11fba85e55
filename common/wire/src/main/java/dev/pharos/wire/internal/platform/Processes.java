package dev.pharos.wire.internal.platform;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts other programs and sends signals, as far as the system allows. */
public final class Processes {
    private static final long OUTPUT_TIMEOUT_SECONDS = 10;
    private static final List<String> FORWARDED_SIGNALS = List.of("HUP", "USR1", "USR2");
    private static final int FLOCK_CONFLICT = 75;

    private Processes() {}

    /** Returns the command that runs a line with the system's shell. */
    public static List<String> inShell(String line) {
        return OperatingSystem.isWindows() ? List.of("cmd.exe", "/c", line) : List.of("/bin/sh", "-c", line);
    }

    /** Prepares a user's command, which does not inherit the command line of this program. */
    public static ProcessBuilder builderFor(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(resolve(command));
        Shell.argumentsVariable().ifPresent(builder.environment()::remove);
        return builder;
    }

    /** Asks a process to end. On Windows it is killed with its children, because it may be only a batch file. */
    public static void terminate(ProcessHandle process) {
        if (OperatingSystem.isWindows()) {
            List<ProcessHandle> programs = process.descendants().toList();
            programs.forEach(ProcessHandle::destroyForcibly);
            programs.forEach(program -> program.onExit().join());
        }
        process.destroy();
    }

    /** On Windows, Java finds only programs that end in {@code .exe}. */
    private static List<String> resolve(List<String> command) {
        if (!OperatingSystem.isWindows()) {
            return command;
        }
        String name = command.get(0);
        List<String> directories = name.contains("/") || name.contains("\\")
                ? List.of("")
                : List.of(System.getenv().getOrDefault("PATH", "").split(";", -1));
        List<String> resolved = new ArrayList<>(command);
        directories.stream()
                .flatMap(directory -> Stream.of(".exe", ".cmd", ".bat")
                        .map(suffix ->
                                directory.isEmpty() ? new File(name + suffix) : new File(directory, name + suffix)))
                .filter(file -> file.isFile() && (file.getParent() != null))
                .findFirst()
                .ifPresent(program -> resolved.set(0, program.getPath()));
        return resolved;
    }

    /** Sends a signal such as {@code USR1}. Returns false if the process has ended, and always on Windows. */
    public static boolean signal(String signal, long pid) throws IOException, InterruptedException {
        // A minimal system has kill only as a command of the shell.
        return !OperatingSystem.isWindows()
                && new ProcessBuilder(inShell("kill -s " + signal + " " + pid))
                                .start()
                                .waitFor()
                        == 0;
    }

    /**
     * Forwards SIGHUP, SIGUSR1 and SIGUSR2 to a child process, if the system has these signals. {@code sun.misc.Signal}
     * is called by reflection, because javac reports a warning for each direct use that can't be suppressed.
     */
    public static void forwardSignalsTo(long pid) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            for (String name : FORWARDED_SIGNALS) {
                Object listener = Proxy.newProxyInstance(
                        Processes.class.getClassLoader(), new Class<?>[] {handler}, (self, method, arguments) -> {
                            signal(name, pid);
                            return null;
                        });
                signal.getMethod("handle", signal, handler)
                        .invoke(null, signal.getConstructor(String.class).newInstance(name), listener);
            }
        } catch (ReflectiveOperationException unavailable) {
            // Not essential: the child still stops with this process.
            System.getLogger(Processes.class.getName())
                    .log(System.Logger.Level.DEBUG, "signals are not forwarded", unavailable);
        }
    }

    /**
     * Runs a program of the system, and returns its output whatever its exit code is.
     *
     * @throws IOException if it cannot be started, or does not end in time
     */
    static String outputOf(String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectInput(OperatingSystem.nullDevice())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        CompletableFuture<Process> exit = process.onExit().orTimeout(OUTPUT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        CompletableFuture<Process> unused = exit.exceptionally(timeout -> process.destroyForcibly());
        try (InputStream output = process.getInputStream()) {
            String text = new String(output.readAllBytes(), StandardCharsets.ISO_8859_1);
            if (exit.isCompletedExceptionally()) {
                throw new IOException(command[0] + " did not end within " + OUTPUT_TIMEOUT_SECONDS + " seconds");
            }
            return text;
        }
    }

    static Optional<String> outputIfAvailable(String... command) {
        try {
            return Optional.of(outputOf(command)).filter(text -> !text.isBlank());
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }

    /**
     * Takes a {@code flock} on a file. The JVM has no call for it, so the program {@code flock} holds it until the
     * result is closed.
     *
     * @param file the name, encoded for a child process
     * @return nothing if another process holds the lock
     * @throws IOException if the program is missing, or cannot open the file
     */
    public static Optional<Closeable> tryFlock(String file) throws IOException {
        Process holder = new ProcessBuilder(
                        "flock",
                        "--exclusive",
                        "--nonblock",
                        "--conflict-exit-code",
                        Integer.toString(FLOCK_CONFLICT),
                        file,
                        "sh",
                        "-c",
                        "echo; cat")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        Closeable lock = () -> {
            holder.getOutputStream().close();
            holder.onExit().join();
        };
        if (holder.getInputStream().read() == '\n') {
            return Optional.of(lock);
        }
        lock.close();
        if (holder.exitValue() != FLOCK_CONFLICT) {
            throw new IOException("flock cannot open the file");
        }
        return Optional.empty();
    }
}
