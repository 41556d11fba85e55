package dev.pharos.cli.pharos.backup;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.mvcc.CurrentRow;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.recovery.backup.BackupFreshness;
import dev.pharos.recovery.backup.BackupReader;
import dev.pharos.recovery.backup.Moment;
import dev.pharos.recovery.backup.NewCluster;
import dev.pharos.recovery.backup.RestorePlan;
import dev.pharos.recovery.backup.StoreImage;
import dev.pharos.recovery.undo.KeyPages;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.KeyRange;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/** {@code pharos backup verify}: restores into a temporary directory, and compares the keys with the cluster's. */
final class VerifyCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "verify",
                "--from BACKUP",
                """
                Restores a backup into a temporary directory, and compares a hash of its keys with the cluster's
                The exit status is 0 only if the hashes match and, without --to, the backup still follows the cluster.
                The cluster must not have compacted the revision.""",
                BackupCommands.FROM,
                BackupCommands.TO_MOMENT,
                BackupCommands.KEY_FILE,
                Flag.string(
                        "max-age", "", "for periodic backups: accept one that ends at most this long ago, such as 25h"),
                Flag.bool("offline", "only restore the backup and verify its checksums; needs no cluster"));
    }

    @Override
    public void run(RunningCommand command) throws IOException, InterruptedException {
        ServicesContext.positional(command, 0, 0);
        Moment moment = BackupCommands.moment(command);
        Optional<Duration> maxAge =
                command.arguments().optionalString("max-age").map(given -> BackupCommands.age(command, "max-age"));
        try (ServicesContext cluster = ServicesContext.connect(command);
                WorkDirectory work =
                        WorkDirectory.create(command.processContext().environment())) {
            String location = BackupCommands.required(command, "from");
            StoreImage image = BackupCommands.read(command, location, moment, work);
            ProgressLine progress = command.progress();
            KeysHash restored = restore(image, work, progress);
            boolean isCompared = !command.arguments().isTrue("offline");
            BackupReader.Source source = BackupCommands.source(command, location);
            BackupFreshness freshness = new BackupFreshness(source, work, Clock.systemUTC());
            boolean mustFollow = isCompared && maxAge.isEmpty() && moment instanceof Moment.Latest && !source.isFile();
            // An old backup is the likely reason why the comparison would fail.
            if (maxAge.isPresent() || mustFollow) {
                freshness.requireYoungerThan(maxAge.orElse(BackupFreshness.MAX_SILENCE));
            }
            if (isCompared) {
                compare(restored, image, cluster, progress);
            }
            if (mustFollow) {
                progress.show("waiting for the backup to store the latest changes");
                freshness.requireProgress(
                        KeyPages.present(cluster.liveCluster(), KeyRange.all()).revision(), BackupFreshness.WAIT);
            }
            progress.clear();
            JsonObject json = image.toJson();
            json.addProperty("keys", restored.count);
            json.addProperty("hash", restored.text());
            json.addProperty("compared", isCompared);
            cluster.print(
                    () -> "The backup restores " + image + ": " + restored + ".\n"
                            + (isCompared
                                    ? "This matches the cluster at that revision.\n"
                                    : "The backup was not compared with a cluster, and may have stopped.\n"),
                    () -> json);
        }
    }

    private static KeysHash restore(StoreImage image, WorkDirectory work, ProgressLine progress) throws IOException {
        DataDir dir = DataDir.at(work.newPath(), Optional.empty());
        // Without a wait, the keys of all leases are kept.
        NewCluster.of(RestorePlan.unchanged(image), work, progress)
                .writeMember(dir.root(), Optional.empty(), "verify", "verify=http://127.0.0.1:2380", progress);
        progress.show("building the store");
        dir.lock(Duration.ZERO, BackendOptions.defaults()).close();
        return Backend.readVerified(dir.store(), rows -> {
            KeysHash hash = new KeysHash();
            try (BackendCursor row = rows.scan(ColumnFamily.CURRENT)) {
                while (row.next()) {
                    hash.add(
                            EncodedKeyValue.decode(CurrentRow.parse(row.value()).pair())
                                    .toMessage());
                }
            }
            return hash;
        });
    }

    private static void compare(KeysHash restored, StoreImage image, ServicesContext cluster, ProgressLine progress) {
        KeysHash actual = new KeysHash();
        try {
            for (KeyValue pair : new KeyPages(cluster.liveCluster(), KeyRange.all(), image.revision())) {
                actual.add(pair);
                progress.showPercentage("comparing", actual.count, restored.count);
            }
        } catch (CallFailedException failure) {
            throw new IllegalStateException(
                    "the backup restores " + image + ", but cannot be compared with the cluster: "
                            + (failure.is(EtcdError.COMPACTED)
                                    ? "the cluster has compacted that revision"
                                    : failure.getMessage())
                            + "; to skip the comparison, add --offline",
                    failure);
        }
        if (!actual.text().equals(restored.text())) {
            throw new IllegalStateException("the backup differs from the cluster at " + image + ": the backup has "
                    + restored + ", and the cluster has " + actual + ". If the backup belongs to this cluster,"
                    + " run pharos doctor, and start a new backup in another destination");
        }
    }

    /** Covers keys, values, revisions and versions, and which keys have a lease: a restore changes the IDs. */
    private static final class KeysHash {
        private final CRC32C crc = new CRC32C();
        private long count;

        void add(KeyValue pair) {
            crc.update(pair.toBuilder()
                    .setLease(pair.getLease() == 0 ? 0 : 1)
                    .build()
                    .toByteArray());
            count++;
        }

        String text() {
            return HexFormat.of().toHexDigits((int) crc.getValue());
        }

        @Override
        public String toString() {
            return count + " keys with hash " + text();
        }
    }
}
