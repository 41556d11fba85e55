package dev.pharos.benchmarks.snapshot;

import dev.pharos.benchmarks.load.Options;
import dev.pharos.benchmarks.load.ProcessUsage;
import dev.pharos.benchmarks.load.ThreadUsage;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.bbolt.BoltDatabaseWriter;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFile;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFiles;
import dev.pharos.kvstore.datadir.SnapshotImport;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Measures the import of a snapshot's database file into a store:
 * {@code ImportMain --large 250000 --changes 3000000 --keys 100000 --work DIR}. The file contains {@code --large} keys
 * with values of 4 KiB, followed by {@code --changes} changes of {@code --keys} keys with values of 256 bytes.
 */
public final class ImportMain {
    private static final List<String> NAMES = List.of("large", "changes", "keys", "work");
    private static final long INDEX = 5;

    private ImportMain() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        Options options = Options.read(List.of(arguments), NAMES);
        Path work = Files.createTempDirectory(Path.of(options.text("work", ".")), "import");
        DataDir dir = DataDir.at(work, Optional.empty());
        Files.createDirectories(dir.snapshots());
        Changes changes = new Changes(
                options.number("large", 250_000),
                options.number("changes", 3_000_000),
                options.number("keys", 100_000));
        receive(BoltDatabaseWriter.of(List.of(changes)), new ReceivedSnapshotFiles(dir).begin(INDEX));

        long pid = ProcessHandle.current().pid();
        ThreadUsage threads = ThreadUsage.of(pid);
        double cpuSeconds = ProcessUsage.of(pid).cpuSeconds();
        long begun = System.nanoTime();
        Snapshot snapshot = new Snapshot(new EntryId(1, INDEX), Membership.ofVoters(1), Payload.EMPTY);
        Path store = new SnapshotImport(dir, BackendOptions.defaults(), step -> {}).run(snapshot, rowReader -> {});
        double seconds = (System.nanoTime() - begun) / 1e9;
        double used = ProcessUsage.of(pid).cpuSeconds() - cpuSeconds;
        out.printf(Locale.ROOT, "%s: %.1f s, %.1f s of processor time; for each change%n", store, seconds, used);
        ThreadUsage.of(pid).since(threads, changes.count()).forEach(out::println);
    }

    private static void receive(BoltDatabaseWriter plan, ReceivedSnapshotFile database) {
        plan.writeTo(new OutputStream() {
            @Override
            public void write(int single) {
                throw new UnsupportedOperationException("bytes come in pieces");
            }

            @Override
            public void write(byte[] bytes, int from, int count) {
                database.write(ByteBuffer.wrap(bytes, from, count));
            }
        });
        database.complete();
    }
}
