package dev.pharos.cli.frame;

import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.wire.internal.platform.ProcFileSystem;
import dev.pharos.wire.internal.platform.Shell;
import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * The standard streams and the environment of a process. Tests supply their own.
 *
 * @param terminals the standard streams that are connected to a terminal
 * @param slowdown how many times longer than on an idle machine the process needs; default timeouts grow by this factor
 */
public record ProcessContext(
        InputStream in,
        OutputStream out,
        OutputStream err,
        Map<String, String> environment,
        Set<Stream> terminals,
        int slowdown) {
    /** A standard stream of the process. */
    public enum Stream {
        IN(0),
        OUT(1),
        ERR(2);

        private final int number;

        Stream(int number) {
            this.number = number;
        }
    }

    private static final String TERMINALS = "pharos.terminals";
    private static final int MAX_SLOWDOWN = 12;

    public ProcessContext {
        environment = Map.copyOf(environment);
        terminals = Set.copyOf(terminals);
    }

    public ProcessContext(
            InputStream in,
            OutputStream out,
            OutputStream err,
            Map<String, String> environment,
            Set<Stream> terminals) {
        this(in, out, err, environment, terminals, 1);
    }

    /** The context of this JVM. The launcher reports terminals, because Java can't check single streams. */
    public static ProcessContext ofThisProcess() {
        return new ProcessContext(
                // On JDK 17, FileInputStream.readAllBytes seeks, which fails on a pipe (JDK-8272369).
                new BufferedInputStream(new FileInputStream(FileDescriptor.in)),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                RawProcessArguments.environment(),
                readTerminals(),
                readSlowdown());
    }

    private static Set<Stream> readTerminals() {
        String numbers = System.getProperty(TERMINALS, Shell.guessTerminals());
        Set<Stream> terminals = EnumSet.noneOf(Stream.class);
        for (Stream stream : Stream.values()) {
            if (numbers.contains(String.valueOf(stream.number))) {
                terminals.add(stream);
            }
        }
        return terminals;
    }

    /**
     * A cold JVM needs about a second of processor time for its first call with TLS. If it has to wait for a processor
     * most of the time, it would miss timeouts that suit etcd's tools. Linux counts how long this thread has run, and
     * how long it has waited to run.
     */
    private static int readSlowdown() {
        return (int) Math.min(MAX_SLOWDOWN, 1 + ProcFileSystem.waitRatioOfThread());
    }
}
