package dev.pharos.benchmarks.compare;

import com.google.protobuf.ByteString;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.RawMethods;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.Requests.ReadKind;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A running server process with its data folder. Not thread-safe. */
final class RunningServer {
    private static final MethodDescriptor<byte[], byte[]> RANGE = RawMethods.of(KVGrpc.getRangeMethod());
    /** Both servers log this text when they begin to serve. */
    private static final String READY = "ready to serve client requests";

    private static final long START_SECONDS = 120;
    private static final long STOP_SECONDS = 60;

    private final ServerKind kind;
    private final Path folder;
    private final Process process;
    private final double secondsToStart;

    private RunningServer(ServerKind kind, Path folder, Process process, double secondsToStart) {
        this.kind = kind;
        this.folder = folder;
        this.process = process;
        this.secondsToStart = secondsToStart;
    }

    /** Starts a server with the data in the folder. Returns when it has answered a linearizable get of the key. */
    static RunningServer start(ServerKind kind, Path folder, ByteString key) throws InterruptedException {
        long begun = System.nanoTime();
        Process process = launch(kind, folder, "error", folder.resolve("log"));
        awaitAnswer(kind, process, key, begun);
        return new RunningServer(kind, folder, process, (System.nanoTime() - begun) / 1e9);
    }

    private static Process launch(ServerKind kind, Path folder, String logLevel, Path log) {
        if (listens(kind)) {
            throw new LoadException("another server listens on " + kind.endpoint(), null);
        }
        try {
            Files.createDirectories(folder);
            Process process = new ProcessBuilder(kind.commandFor(folder.resolve("data"), logLevel))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            // Stops the process even if the comparison is aborted.
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
            return process;
        } catch (IOException failure) {
            throw new LoadException(String.valueOf(failure.getMessage()), failure);
        }
    }

    private static void awaitReadiness(ServerKind kind, Process process, Path log, long begun)
            throws InterruptedException {
        try {
            while (!Files.readString(log).contains(READY)) {
                requireStarting(kind, process, begun, null);
                Thread.sleep(1);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void awaitAnswer(ServerKind kind, Process process, ByteString key, long begun)
            throws InterruptedException {
        byte[] get = Requests.get(key, ReadKind.LINEARIZABLE);
        while (true) {
            requireStarting(kind, process, begun, null);
            if (listens(kind)) {
                try (Connections one = new Connections(kind.endpoint(), 1)) {
                    one.ask(RANGE, get, START_SECONDS);
                    return;
                } catch (LoadException notYet) {
                    requireStarting(kind, process, begun, notYet);
                }
            }
            Thread.sleep(5);
        }
    }

    private static void requireStarting(ServerKind kind, Process process, long begun, @Nullable LoadException cause) {
        if (!process.isAlive()) {
            throw new LoadException(kind.name() + " ended with code " + process.exitValue(), cause);
        }
        if (System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(START_SECONDS)) {
            process.destroyForcibly();
            throw new LoadException(kind.name() + " did not start within " + START_SECONDS + " s", cause);
        }
    }

    private static boolean listens(ServerKind kind) {
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), kind.port())) {
            return probe.isConnected();
        } catch (IOException rejected) {
            // The server doesn't listen yet. The caller tries again.
            return false;
        }
    }

    ServerKind kind() {
        return kind;
    }

    long pid() {
        // If the launcher script didn't replace itself, the server is its child process.
        return process.descendants().findFirst().map(ProcessHandle::pid).orElse(process.pid());
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** The time from the start to the first answer, or to the log message that the server is ready. */
    double secondsToStart() {
        return secondsToStart;
    }

    /** Stops or kills the server and starts it again with the same data. */
    RunningServer again(Ending ending, ByteString key) throws InterruptedException {
        end(ending);
        return start(kind, folder, key);
    }

    /**
     * Kills the server and starts it again with the same data. Returns when it logs that it is ready, without a
     * request.
     */
    RunningServer restartUntilReady() throws InterruptedException {
        end(Ending.KILLED);
        Path log = folder.resolve("log-of-readiness");
        try {
            Files.deleteIfExists(log);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        long begun = System.nanoTime();
        Process again = launch(kind, folder, "info", log);
        awaitReadiness(kind, again, log, begun);
        return new RunningServer(kind, folder, again, (System.nanoTime() - begun) / 1e9);
    }

    private void end(Ending ending) throws InterruptedException {
        List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        all.forEach(ending == Ending.STOPPED ? ProcessHandle::destroy : ProcessHandle::destroyForcibly);
        if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
            all.forEach(ProcessHandle::destroyForcibly);
            process.waitFor();
        }
    }

    /** Stops the server and deletes its data, but not its log. */
    void discard() throws InterruptedException {
        end(Ending.STOPPED);
        DurableDirectories.remove(folder.resolve("data"));
    }

    enum Ending {
        STOPPED,
        KILLED
    }
}
