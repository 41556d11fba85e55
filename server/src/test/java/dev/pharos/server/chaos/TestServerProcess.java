package dev.pharos.server.chaos;

import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.testkit.process.Signals;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A server in its own process, which a test can end in any way at any time. A thread reads its output, so that the
 * process never blocks on writing it.
 */
public final class TestServerProcess implements MemberProcess {
    private static final String READY = "ready to serve client requests";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration INTERVAL_WITH_LIBFIU = Duration.ofSeconds(15);
    private static final Duration TIMEOUT_WITH_THREADS = Duration.ofSeconds(20);
    private static final int REMEMBERED_LINES = 200;
    private static final int STARTS = 3;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final ServerSettings setting;
    private final Process process;
    private final long startedNanos = System.nanoTime();
    private final Thread reader = new Thread(this::read, "server-output");

    /** Guarded by itself, like the fields below. */
    private final Deque<String> said = new ArrayDeque<>();

    private int lines;
    private boolean isReady;
    private boolean isSilent;
    private boolean showsThreads;

    /** Thrown if not even the JVM of the process responds. */
    private static final class Frozen extends RuntimeException {
        private static final long serialVersionUID = 1;

        Frozen(String message) {
            super(message);
        }
    }

    private TestServerProcess(ServerSettings setting, Process process) {
        this.setting = setting;
        this.process = process;
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts the process without waiting for it. */
    public static TestServerProcess launch(ServerSettings setting) {
        try {
            empty(setting.scratch());
            ProcessBuilder builder = new ProcessBuilder(setting.command()).redirectErrorStream(true);
            builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_") || name.startsWith("PHAROS_"));
            builder.environment().put("MALLOC_ARENA_MAX", "2");
            builder.environment().putAll(setting.environment());
            return new TestServerProcess(setting, builder.start());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /**
     * Starts the process and waits until it serves requests. Rarely, libfiu causes a deadlock in a process that loads a
     * library: one thread waits in libfiu for the dynamic loader, another one in the loader for libfiu. Such a start is
     * repeated.
     */
    public static TestServerProcess start(ServerSettings setting) {
        for (int start = 1; ; start++) {
            TestServerProcess server = launch(setting);
            try {
                server.awaitReady();
                return server;
            } catch (Frozen | AssertionError failure) {
                server.close();
                if (!(failure instanceof Frozen) || start == STARTS || !DiskFaults.canReach(setting)) {
                    throw failure;
                }
            }
        }
    }

    /** Deletes the files of an earlier process that was killed. */
    private static void empty(Path scratch) throws IOException {
        DurableDirectories.remove(scratch);
        Files.createDirectories(scratch);
    }

    private void read() {
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                onOutputLine(line);
            }
        } catch (IOException closed) {
            onOutputLine("(" + closed.getMessage() + ")");
        }
        synchronized (said) {
            isSilent = true;
            said.notifyAll();
        }
    }

    private void onOutputLine(String line) {
        synchronized (said) {
            said.add(line);
            lines++;
            if (said.size() > REMEMBERED_LINES) {
                said.remove();
            }
            isReady |= line.contains(READY);
            showsThreads |= line.contains("Full thread dump");
            said.notifyAll();
        }
    }

    /** Waits until the server serves requests. Returns false if it ends before that. */
    public boolean becomesReady() {
        return waitUntil(Integer.MAX_VALUE) && isReady;
    }

    @Override
    public void awaitReady() {
        if (!becomesReady()) {
            throw new AssertionError("the server did not start: " + describe());
        }
    }

    /** Waits until the server has logged this many lines or is ready. Returns false if it ends before that. */
    boolean says(int count) {
        return waitUntil(count);
    }

    private boolean waitUntil(int count) {
        synchronized (said) {
            BooleanSupplier isOver = () -> isReady || isSilent || lines >= count;
            // A deadlock in libfiu is common enough that waiting for the whole timeout would slow the build down.
            Duration interval = DiskFaults.canReach(setting) ? INTERVAL_WITH_LIBFIU : TIMEOUT;
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (!await(isOver, interval)) {
                showsThreads = false;
                signal("QUIT");
                if (!await(() -> showsThreads || isOver.getAsBoolean(), TIMEOUT_WITH_THREADS)) {
                    throw new Frozen("the server does not even show its threads: " + describe());
                }
                if (!isOver.getAsBoolean() && System.nanoTime() - deadline > 0) {
                    throw new AssertionError("the server is not ready: " + describe());
                }
            }
            return isReady || lines >= count;
        }
    }

    /** Returns false after the timeout. The caller must hold the lock. */
    private boolean await(BooleanSupplier condition, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                return false;
            }
            try {
                said.wait(left);
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
                throw new AssertionError(interruption);
            }
        }
        return true;
    }

    /** Suspends all threads of the process. */
    void pause() {
        signal("STOP");
    }

    void goOn() {
        signal("CONT");
    }

    /** Does nothing if the process has ended, which injected faults can cause at any time. */
    private void signal(String name) {
        try {
            Signals.send(name, process);
        } catch (IllegalStateException failure) {
            if (process.toHandle().isAlive()) {
                throw failure;
            }
        }
    }

    /** Kills the process and waits until it has ended. */
    @Override
    public void kill9() {
        process.destroyForcibly();
        awaitEnd();
    }

    /**
     * Sends SIGTERM, as a supervisor does, and returns the exit code. {@code Process.destroy} would close the output
     * while the process still writes to it.
     */
    @Override
    public int terminate() {
        signal("TERM");
        return awaitEnd();
    }

    @Override
    public int awaitEnd() {
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("the server does not end: " + describe());
            }
            reader.join(TIMEOUT.toMillis());
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
        return process.exitValue();
    }

    /** Runs an action on another thread when the process has ended. */
    Thread onEnd(Runnable action) {
        Thread waiting = new Thread(
                () -> {
                    process.onExit().join();
                    action.run();
                },
                "server-end");
        waiting.setDaemon(true);
        waiting.start();
        return waiting;
    }

    /** Returns whether the process ended by itself with exit code 1 and a fatal log message. */
    boolean saysWhyItEnds() {
        return !process.isAlive()
                && process.exitValue() == 1
                && tail().stream().anyMatch(line -> line.contains("\"level\":\"fatal\""));
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public long pid() {
        return process.pid();
    }

    /** Returns the time of this process just before the start, earlier than any time that the server has measured. */
    long startedNanos() {
        return startedNanos;
    }

    public ServerSettings setting() {
        return setting;
    }

    /** Returns the latest lines of the output. */
    @Override
    public List<String> tail() {
        synchronized (said) {
            return List.copyOf(said);
        }
    }

    @Override
    public String describe() {
        String state = process.isAlive() ? "running" : "ended with " + process.exitValue();
        return "process " + process.pid() + " " + state + "; it said\n  " + String.join("\n  ", tail());
    }

    /** Returns the resident memory of the process, which includes the heap. */
    public long residentBytes() {
        Prerequisites.linux("/proc");
        try (Stream<String> status = Files.lines(Path.of("/proc/" + process.pid() + "/status"))) {
            return status.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
                    .findFirst()
                    .orElseThrow();
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }

    /** Changes a failpoint. Returns false if the server has ended. */
    boolean switchFailpoint(String name, String term) {
        URI point = URI.create("http://127.0.0.1:" + setting.ports().failpoints() + "/" + name);
        HttpRequest request = HttpRequest.newBuilder(point)
                .PUT(HttpRequest.BodyPublishers.ofString(term))
                .timeout(TIMEOUT)
                .build();
        try {
            int status =
                    HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
            if (status != 204) {
                throw new AssertionError(name + "=" + term + " answered " + status);
            }
            return true;
        } catch (IOException gone) {
            return false;
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
    }

    /** Kills the process if it is running. Its data is kept. */
    @Override
    public void close() {
        if (process.isAlive()) {
            process.destroyForcibly();
            awaitEnd();
        }
        DurableDirectories.remove(setting.scratch());
    }
}
