package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.Etcdctl;
import dev.pharos.cli.etcd.EtcdctlMain;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.frame.ShellWords;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** An implementation of etcdctl. A line is the rest of a command in the notation of the shell, as {@link ByteText}. */
enum V2Tool {
    OURS,
    /** The installed one, which has the v2 commands up to release 3.5. */
    ORIGINAL;

    private static final Path INSTALLED = Path.of("/usr/bin/etcdctl");

    static Map<String, String> environment(V2Cluster cluster) {
        return Map.of("ETCDCTL_API", "2", "ETCDCTL_ENDPOINTS", cluster.url());
    }

    ProgramResult run(V2Cluster cluster, String line) throws InterruptedException {
        return run(environment(cluster), line, "");
    }

    /** Runs a command to its end; ours in this JVM. */
    ProgramResult run(Map<String, String> environment, String line, String input) throws InterruptedException {
        if (this == OURS) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            ByteArrayInputStream in = new ByteArrayInputStream(ByteText.bytes(input));
            int status =
                    new Etcdctl(new ProcessContext(in, out, err, environment, Set.of())).run(ShellWords.split(line));
            return new ProgramResult(status, ByteText.of(out.toByteArray()), ByteText.of(err.toByteArray()));
        }
        try {
            Process process = start(environment, line);
            try (OutputStream in = process.getOutputStream()) {
                in.write(ByteText.bytes(input));
            }
            // The output is far smaller than a pipe.
            return new ProgramResult(
                    process.waitFor(),
                    ByteText.of(process.getInputStream().readAllBytes()),
                    ByteText.of(process.getErrorStream().readAllBytes()));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Starts a command as a process. */
    Process start(Map<String, String> environment, String line) throws IOException {
        if (this != OURS) {
            Prerequisites.program(INSTALLED.toString());
        }
        String program = this == OURS ? TestJvm.shellCommand(EtcdctlMain.class.getName()) : INSTALLED.toString();
        Prerequisites.linux("its shell");
        // Java can't pass arbitrary bytes as arguments, so printf makes the line from octal escapes.
        StringBuilder escaped = new StringBuilder();
        line.chars().forEach(next -> escaped.append('\\').append(Integer.toOctalString(next)));
        ProcessBuilder builder = new ProcessBuilder(
                "/bin/sh", "-c", "eval \"set -- $(printf '" + escaped + "')\"; exec " + program + " \"$@\"");
        builder.environment().keySet().removeIf(name -> name.contains("ETCD"));
        builder.environment().putAll(environment);
        return builder.start();
    }
}
