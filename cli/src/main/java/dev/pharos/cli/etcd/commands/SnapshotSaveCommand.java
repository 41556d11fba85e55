package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.LogLine;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.ResponseStream;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ByteTextDuration;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.proto.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@code snapshot save}: saves a snapshot of a member to a file. The data goes into a temporary file first, which is
 * synced and then renamed, so the target file is always complete.
 */
public final class SnapshotSaveCommand {
    private static final String CALLER = "snapshot/v3_snapshot.go";
    private static final int BLOCK_BYTES = 512;
    private static final int HASH_BYTES = 32;

    private final RunningCommand command;
    private final Path file;
    private final Path part;
    private final String endpoint;

    private SnapshotSaveCommand(RunningCommand command, String name, String endpoint) {
        this.command = command;
        this.file = RawProcessArguments.path(name);
        this.part = RawProcessArguments.path(name + ".part");
        this.endpoint = endpoint;
    }

    /** The size of the snapshot, and the version of the server that sent it. */
    private record SavedSnapshot(long bytes, String version) {}

    public static Command create() {
        return Command.of(
                "snapshot save",
                "<filename>",
                "Stores an etcd node backend snapshot to a given file",
                SnapshotSaveCommand::run);
    }

    private static void run(RunningCommand command) throws InterruptedException {
        String name = command.onlyArgument("snapshot save expects one argument <filename>");
        command.format();
        List<String> endpoints = command.endpoints();
        if (endpoints.size() != 1) {
            throw new ExitException(
                    ExitCode.INTERRUPTED,
                    "snapshot must be requested to one selected node, not multiple [" + String.join(" ", endpoints)
                            + "]");
        }
        SavedSnapshot saved = new SnapshotSaveCommand(command, name, endpoints.get(0)).save();
        command.out().line("Snapshot saved at " + name);
        if (!saved.version().isEmpty()) {
            command.out().line("Server version " + saved.version());
        }
    }

    /** @throws ExitException if the download fails; the temporary file is deleted */
    private SavedSnapshot save() throws InterruptedException {
        long start = System.nanoTime();
        boolean isDone = false;
        try {
            SavedSnapshot saved = writePart();
            command.printDiagnostic(LogLine.of("info", CALLER, "fetched snapshot")
                    .with("endpoint", endpoint)
                    .with("size", EtcdNumberFormat.size(saved.bytes()))
                    .with("took", ByteTextDuration.format(Duration.ofNanos(System.nanoTime() - start)))
                    .with("etcd-version", saved.version())
                    .toString());
            DurableFiles.rename(part, file);
            isDone = true;
            log("saved", "path", file.toString());
            return saved;
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.INTERRUPTED, failure);
        } catch (NoSuchFileException | AccessDeniedException failure) {
            String why = failure instanceof NoSuchFileException ? "no such file or directory" : "permission denied";
            throw new ExitException(
                    ExitCode.INTERRUPTED, "could not open " + part + " (open " + part + ": " + why + ")");
        } catch (IOException failure) {
            throw new ExitException(
                    ExitCode.INTERRUPTED, "could not write " + part + " (" + failure.getMessage() + ")");
        } finally {
            if (!isDone) {
                deletePart();
            }
        }
    }

    private SavedSnapshot writePart() throws IOException, InterruptedException {
        Files.deleteIfExists(part);
        try (FileChannel out = PlatformFiles.createPrivateFile(part)) {
            log("created temporary db file", "path", part.toString());
            try (ResponseStream<SnapshotResponse> stream =
                    command.rpc().maintenance().snapshot()) {
                log("fetching snapshot", "endpoint", endpoint);
                SavedSnapshot saved = write(stream, out);
                if (saved.bytes() % BLOCK_BYTES != HASH_BYTES) {
                    String text = "sha256 checksum not found [bytes: " + saved.bytes() + "]";
                    throw new ExitException(ExitCode.INTERRUPTED, text);
                }
                out.force(true);
                return saved;
            }
        }
    }

    private SavedSnapshot write(ResponseStream<SnapshotResponse> stream, FileChannel out)
            throws IOException, InterruptedException {
        Duration time = command.arguments().isSet("command-timeout") ? command.timeout() : command.unlimited();
        long start = System.nanoTime();
        ProgressLine progress = command.progress();
        String version = "";
        long written = 0;
        Optional<SnapshotResponse> chunk = stream.next(time);
        while (chunk.isPresent()) {
            for (ByteBuffer bytes : chunk.get().getBlob().asReadOnlyByteBufferList()) {
                while (bytes.hasRemaining()) {
                    written += out.write(bytes);
                }
            }
            version = version.isEmpty() ? ByteText.of(chunk.get().getVersionBytes()) : version;
            long whole = written + chunk.get().getRemainingBytes();
            progress.show(EtcdNumberFormat.size(written) + " of " + EtcdNumberFormat.size(whole));
            chunk = stream.next(time.minusNanos(System.nanoTime() - start));
        }
        progress.clear();
        return new SavedSnapshot(written, version);
    }

    private void deletePart() {
        try {
            Files.deleteIfExists(part);
        } catch (IOException stays) {
            command.printDiagnostic("could not delete " + part + " (" + stays.getMessage() + ")");
        }
    }

    private void log(String message, String field, String value) {
        command.printDiagnostic(
                LogLine.of("info", CALLER, message).with(field, value).toString());
    }
}
