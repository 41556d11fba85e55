package dev.pharos.recovery.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.cluster.InitialCluster;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.recovery.datadir.SnapshotRestore;
import dev.pharos.recovery.datadir.SnapshotRestore.RestoreOptions;
import dev.pharos.recovery.datadir.ToolLog;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Builds the data directories of a cluster that succeeds another one, for every restore and recovery. It has another
 * ID, and begins at a revision that no cluster before it has used.
 *
 * @param database the database file for all members
 * @param revision the first revision of the new cluster
 * @param token for {@code --initial-cluster-token}; it keeps former members out
 * @param remarks sentences for the operator
 */
public record NewCluster(
        Path database, long revision, long keys, String token, Duration leaseWait, List<String> remarks) {
    /** The revision increment if the clock is unusable. No new cluster begins below this revision. */
    static final long MIN_JUMP = 1_000_000_000;

    private static final long MIN_CLOCK_LEAD = 1_000_000;

    /** Writes the database. */
    public static NewCluster of(RestorePlan plan, WorkDirectory work, ProgressLine progress) throws IOException {
        StoreImage image = plan.image();
        Duration leaseWait = plan.leaseWait();
        // The last revision of the old cluster, and of earlier restores of this backup, is unknown. But no cluster
        // makes a million revisions in a second, so the clock in microseconds is ahead of them all.
        long clock = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
        long known = Math.max(image.revision(), image.snapshot().revision());
        long revision = clock > known + MIN_CLOCK_LEAD ? clock : known + MIN_JUMP;
        Path database = work.newPath();
        long keys = image.write(database, revision, leaseWait, plan.kept(), progress);
        return new NewCluster(database, revision, keys, "pharos-restored-" + revision, leaseWait, plan.remarks());
    }

    /**
     * Creates the data directory of one member. Its content appears atomically.
     *
     * @param members as for {@code --initial-cluster}
     */
    public void writeMember(Path dataDir, Optional<Path> walDir, String name, String members, ProgressLine progress)
            throws IOException {
        DataDir draft = DataDir.at(dataDir.resolve(".restoring"), Optional.empty());
        DurableDirectories.remove(draft.root());
        PlatformFiles.createPrivateDirectories(dataDir);
        PrintStream silent = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
        SnapshotRestore.run(
                database,
                new RestoreOptions(
                        draft.root(),
                        Optional.empty(),
                        name,
                        members,
                        token,
                        peerUrls(members, name),
                        RestoreOptions.HashCheck.SKIPPED,
                        new RestoreOptions.Numbers(0, 0)),
                new ToolLog(silent, Clock.systemUTC()),
                progress);
        DurableFiles.replace(draft.leaseWait(), leaseWait.toMillis() + "\n");
        if (walDir.isPresent()) {
            // It may be a mount point.
            DurableDirectories.copyFiles(draft.log(), walDir.get());
            DurableDirectories.remove(draft.log());
        }
        DurableFiles.rename(draft.member(), DataDir.at(dataDir, walDir).member());
        DurableDirectories.remove(draft.root());
    }

    /** Returns the peer URLs of one of the members, separated by commas. */
    public static String peerUrls(String members, String name) {
        return InitialCluster.parse(members).members().getOrDefault(name, List.of()).stream()
                .map(Object::toString)
                .collect(Collectors.joining(","));
    }

    /** Describes what clients will notice. */
    public String consequences() {
        return "The new cluster starts at revision " + revision + ", so fencing tokens increase and watches restart.\n"
                + "All earlier leases have ended. Locks and instances"
                + (leaseWait.isZero() ? "" : " whose TTL is longer than " + GoDuration.format(leaseWait))
                + " stay listed for one more TTL, even if their owners are gone."
                + (leaseWait.isZero()
                        ? ""
                        : " The members wait for " + GoDuration.format(leaseWait)
                                + " before they serve clients, so that lock holders notice first.")
                + "\n" + remarks.stream().map(remark -> remark + "\n").collect(Collectors.joining());
    }

    /** Explains how other members join the member with this entry of {@code --initial-cluster}. */
    public static String howToGrow(String member) {
        return "Once this member is serving, start the others with empty data directories, their usual flags, and:\n"
                + "  --auto-join --initial-cluster-state existing --initial-cluster " + member + ",NAME=ITS-PEER-URL\n"
                + "If the cluster was created by pharos init, add no flags, and run: pharos cluster replace NAME\n";
    }
}
