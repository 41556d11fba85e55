package dev.pharos.cli.training;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pharos.cli.etcd.etcdutl.EtcdutlMain;
import dev.pharos.cli.etcd.etcdutl.ToolContext;
import dev.pharos.kvstore.bbolt.BoltDatabaseWriter;
import dev.pharos.kvstore.bbolt.InMemoryBucket;
import dev.pharos.kvstore.bbolt.SnapshotFileDigest;
import dev.pharos.recovery.datadir.ToolLog;
import dev.pharos.runtime.text.ProgressLine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/**
 * Runs common commands in an empty directory, so that the JVM can record the loaded classes in an archive (CDS) for
 * faster starts. The launcher runs it once.
 */
public final class EtcdutlTrainingRun {
    private EtcdutlTrainingRun() {}

    /**
     * Runs the commands once.
     *
     * @param arguments the empty directory
     */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        PrintStream discard = new PrintStream(OutputStream.nullOutputStream(), true, ISO_8859_1);
        ToolContext context =
                new ToolContext(discard, discard, new ToolLog(discard, Clock.systemUTC()), ProgressLine.disabled());
        String snapshot = write(directory.resolve("snapshot")).toString();
        String data = directory.resolve("data").toString();
        EtcdutlMain.run(context, "version");
        EtcdutlMain.run(context, "--help");
        for (String format : List.of("simple", "json", "fields", "table")) {
            EtcdutlMain.run(context, "-w", format, "snapshot", "status", snapshot);
            EtcdutlMain.run(context, "-w", format, "hashkv", snapshot);
        }
        EtcdutlMain.run(context, "snapshot", "restore", snapshot, "--data-dir", data);
        EtcdutlMain.run(context, "defrag", "--data-dir", data);
    }

    private static Path write(Path file) throws IOException {
        BoltDatabaseWriter plan = BoltDatabaseWriter.of(
                List.of(new InMemoryBucket("key", Map.of()), new InMemoryBucket("meta", Map.of())));
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotFileDigest.write(plan, out);
        }
        return file;
    }
}
