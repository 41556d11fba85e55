package dev.pharos.cli.etcd.etcdutl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.recovery.datadir.ToolLog;
import dev.pharos.runtime.text.ProgressLine;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Clock;

/** The output and the exit code of {@code etcdutl}, run in this JVM. */
public record EtcdutlRun(String out, String err, int status) {
    public static EtcdutlRun of(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream outStream = new PrintStream(out, true, ISO_8859_1);
        PrintStream errStream = new PrintStream(err, true, UTF_8);
        ToolContext context = new ToolContext(
                outStream, errStream, new ToolLog(errStream, Clock.systemUTC()), ProgressLine.disabled());
        int status = EtcdutlMain.run(context, arguments);
        return new EtcdutlRun(out.toString(ISO_8859_1), err.toString(UTF_8), status);
    }

    /** The last line of standard error. */
    String lastErrorLine() {
        String[] lines = err.split("\n", -1);
        return lines.length < 2 ? "" : lines[lines.length - 2];
    }
}
