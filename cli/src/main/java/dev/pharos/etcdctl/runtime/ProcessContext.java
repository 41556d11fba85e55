package dev.pharos.etcdctl.runtime;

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
 */
public record ProcessContext(
        InputStream in, OutputStream out, OutputStream err, Map<String, String> environment, Set<Stream> terminals) {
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

    public ProcessContext {
        environment = Map.copyOf(environment);
        terminals = Set.copyOf(terminals);
    }

    /** The context of this JVM. The launcher reports terminals, because Java can't check single streams. */
    public static ProcessContext ofThisProcess() {
        return new ProcessContext(
                // On JDK 17, FileInputStream.readAllBytes seeks, which fails on a pipe (JDK-8272369).
                new BufferedInputStream(new FileInputStream(FileDescriptor.in)),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                RawProcessArguments.environment(),
                readTerminals());
    }

    private static Set<Stream> readTerminals() {
        String numbers = System.getProperty(TERMINALS, "");
        Set<Stream> terminals = EnumSet.noneOf(Stream.class);
        for (Stream stream : Stream.values()) {
            if (numbers.contains(String.valueOf(stream.number))) {
                terminals.add(stream);
            }
        }
        return terminals;
    }
}
