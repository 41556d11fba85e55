package dev.pharos.recovery.backup;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DataDirContent;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.kvstore.datadir.UnusableDataDirException;
import dev.pharos.kvstore.offline.StoppedMember;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The steps of {@code pharos cluster recover} that are the same for a cluster on this machine and for one on several:
 * compares the data of stopped members, asks, and turns the best data into a new cluster. One command uses it.
 */
public final class QuorumRecovery {
    private static final int PROBE_TIMEOUT_MILLIS = 2000;

    /** As in an election: the log whose last entry has the higher term, and then the longer one. */
    private static final Comparator<StoppedMember> COMPLETENESS = Comparator.comparingLong(
                    (StoppedMember member) -> member.log().last().term())
            .thenComparingLong(member -> member.log().last().index());

    private final Options options;
    private final WorkDirectory work;
    private final ProgressLine progress;
    private final Consumer<String> out;
    private final Consumer<String> warnings;
    private final Map<String, StoppedMember> readable = new LinkedHashMap<>();

    /** The backup of {@code --from}, if it has writes that all readable members lack. */
    private Optional<StoreImage> newerBackup = Optional.empty();

    /**
     * What the operator has chosen.
     *
     * @param backup is used instead of the members' data if it has more writes
     * @param leaseWait how long the new members wait at their first start; empty to derive it
     */
    public record Options(Optional<BackupReader.Source> backup, Optional<Duration> leaseWait) {}

    public QuorumRecovery(
            Options options,
            WorkDirectory work,
            ProgressLine progress,
            Consumer<String> out,
            Consumer<String> warnings) {
        this.options = options;
        this.work = work;
        this.progress = progress;
        this.out = out;
        this.warnings = warnings;
    }

    /** Prints the state of each member, keyed by name, and returns the member to recover from. */
    public StoppedMember compare(Map<String, DataDir> candidates) throws IOException, InterruptedException {
        AlignedColumns table =
                AlignedColumns.withHead("MEMBER", "TERM", "LAST ENTRY", "REVISION", "LAST CHANGE OF A KEY", "DATA");
        candidates.forEach((name, dir) -> {
            try {
                StoppedMember member = StoppedMember.read(dir, work.newPath());
                readable.put(name, member);
                table.row(
                        name,
                        Long.toString(member.log().last().term()),
                        Long.toString(member.log().last().index()),
                        Long.toString(member.revision()),
                        lastChange(member),
                        member.hasCorruptionAlarm() ? "readable, but the CORRUPT alarm was active" : "intact");
            } catch (UnusableDataDirException unusable) {
                table.row(name, "", "", "", "", String.valueOf(unusable.getMessage()));
            }
        });
        out.accept(table.toString().stripTrailing());
        if (readable.values().stream()
                        .map(member -> member.log().identity().clusterId())
                        .distinct()
                        .count()
                > 1) {
            throw new IllegalStateException(
                    "the members belong to different clusters; name only one cluster's members");
        }
        String best = readable.keySet().stream()
                .max(Comparator.comparing(readable::get, COMPLETENESS))
                .orElseThrow(() -> new IllegalStateException("no member has usable data; restore a backup instead"));
        explainLoss(best, Objects.requireNonNull(readable.get(best)), readable.values());
        return Objects.requireNonNull(readable.get(best));
    }

    private static String lastChange(StoppedMember member) {
        return member.lastChange()
                .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
                .orElse("unknown");
    }

    private void explainLoss(String name, StoppedMember best, Collection<StoppedMember> compared)
            throws IOException, InterruptedException {
        List<ClusterMember> voters = best.cluster().sorted().stream()
                .filter(member -> !member.isLearner())
                .toList();
        List<String> unseen = voters.stream()
                .filter(voter -> compared.stream()
                        .noneMatch(member -> member.log().identity().memberId() == voter.id()))
                .map(voter -> voter.hasStarted() ? voter.name() : voter.hexId())
                .toList();
        out.accept("Of the members listed, " + name + " has the most complete Raft log.");
        Optional<BackupReader.Source> backup = options.backup();
        if (backup.isPresent()) {
            compareWithBackup(name, best, backup.get());
        }
        if (2 * unseen.size() < voters.size()) {
            out.accept("A majority of the members still have their data, so no acknowledged write is lost."
                    + " If you start those members instead of recovering, locks and watches are preserved too.");
        } else {
            out.accept("Writes that reached only " + String.join(", ", unseen)
                    + " are lost, even if they were acknowledged: any write after revision "
                    + newerBackup.map(StoreImage::revision).orElse(best.revision()) + " may be missing."
                    + (backup.isPresent()
                            ? ""
                            : " A continuous backup may contain these writes. To use it, add --from BACKUP."));
        }
    }

    private void compareWithBackup(String name, StoppedMember best, BackupReader.Source source)
            throws IOException, InterruptedException {
        if (!source.clusterId(work).equals(Optional.of(best.log().identity().clusterId()))) {
            throw new IllegalStateException(
                    "--from is not a continuous backup of this cluster. Each recovery creates a new cluster,"
                            + " so to use a backup from before an earlier recovery, run pharos cluster restore");
        }
        StoreImage backup = BackupReader.read(source, new Moment.Latest(), work, progress, warnings);
        newerBackup = Optional.of(backup).filter(Predicate.not(imageOf(best)::includes));
        out.accept("The backup ends at " + backup
                + (newerBackup.isEmpty()
                        ? ". " + name + " has every write in the backup, so the member's data is used."
                        : ", and contains writes that " + name + " lacks, so the backup is used."
                                + " Keys of the v2 API are restored as of the backup's last snapshot."));
    }

    private StoreImage imageOf(StoppedMember member) throws IOException {
        Path database = work.newPath();
        try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(database))) {
            member.writeBackup(file);
        }
        return StoreImage.of(database, new Moment.Latest(), work);
    }

    /** Writes the database of the new cluster. */
    public NewCluster rebuild(StoppedMember survivor) throws IOException {
        readable.forEach((name, member) -> {
            if (!member.log().last().equals(member.dir().readLog().last())) {
                throw new IllegalStateException(name + " has written to its log since the comparison."
                        + " The members are stopped and no data was replaced; run the command again");
            }
        });
        StoreImage image = newerBackup.isPresent() ? newerBackup.get() : imageOf(survivor);
        NewCluster cluster = NewCluster.of(RestorePlan.ofNewest(image, options.leaseWait()), work, progress);
        out.accept("Recovered " + TerminalText.count(cluster.keys(), "key") + " as of " + image + ".");
        return cluster;
    }

    /**
     * Recovers the member of one machine in its data directory. The others join it afterwards.
     *
     * @param confirmation asks the operator the given question, and throws unless the answer is yes; empty for a
     *     dry run
     */
    public void recoverInPlace(DataDir dir, Optional<Consumer<String>> confirmation)
            throws IOException, InterruptedException {
        if (dir.isBeingReplaced() || dir.inspect() instanceof DataDirContent.RestoredFromBackup) {
            out.accept(dir.root() + " has already been recovered. Start this member as usual.");
            return;
        }
        if (!dir.hasMember()) {
            throw new IllegalStateException("there is no Pharos data in " + dir.root() + "; "
                    + dir.nestedDataDir()
                            .map(nested -> "use --data-dir " + nested)
                            .orElse("check --data-dir"));
        }
        DiskLock lock = lock(dir);
        try {
            StoppedMember survivor = compare(Map.of(dir.root().toString(), dir));
            ClusterMember self = ownEntryOf(survivor);
            out.accept("If other members also have their data, and you have not compared them yet, start them all,"
                    + " and run this command with the credentials of the cluster instead of --data-dir.");
            if (confirmation.isEmpty()) {
                return;
            }
            requireOthersStopped(survivor);
            confirmation
                    .get()
                    .accept("This discards the other members permanently. Continue as a single-member cluster?");
            NewCluster cluster = rebuild(survivor);
            String entry =
                    self.peerUrls().stream().map(url -> self.name() + "=" + url).collect(Collectors.joining(","));
            if (!PlatformFiles.canRenameInUse()) {
                // If the member starts now, the replacement fails before it changes anything.
                lock.close();
            }
            Path former = replace(dir, cluster, self.name(), entry);
            out.accept(cluster.consequences() + "The old data is in " + former + ". Start this member as usual.\n"
                    + NewCluster.howToGrow(entry).stripTrailing());
        } finally {
            lock.close();
        }
    }

    private DiskLock lock(DataDir dir) throws IOException {
        if (!Files.getOwner(dir.member()).equals(Files.getOwner(Files.createFile(work.newPath())))) {
            throw new IllegalStateException(
                    "run this command as user " + Files.getOwner(dir.member()).getName() + ", who owns " + dir.member()
                            + "; otherwise the member cannot read the new files");
        }
        try {
            return FileSystemDisk.at(dir.member()).lock();
        } catch (StorageException locked) {
            throw new IllegalStateException(locked.getMessage() + "; stop the member first", locked);
        }
    }

    /** Clients of a member that still runs would never learn of the recovery. */
    private static void requireOthersStopped(StoppedMember survivor) {
        long self = survivor.log().identity().memberId();
        for (ClusterMember other : survivor.cluster().sorted()) {
            if (other.id() != self && other.peerUrls().stream().anyMatch(QuorumRecovery::isListening)) {
                throw new IllegalStateException(
                        other.name() + " is still running at " + other.peerUrls() + "; stop it first");
            }
        }
    }

    private static ClusterMember ownEntryOf(StoppedMember survivor) {
        return survivor.cluster()
                .member(survivor.log().identity().memberId())
                .filter(ClusterMember::hasStarted)
                .orElseThrow(() ->
                        new IllegalStateException("this member never started or was removed; recover another member"));
    }

    private static boolean isListening(String url) {
        try (Socket probe = new Socket()) {
            URI peer = URI.create(url);
            probe.connect(new InetSocketAddress(peer.getHost(), peer.getPort()), PROBE_TIMEOUT_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException silent) {
            return false;
        }
    }

    /** Replaces the member's data with the new data, and returns the directory to which the old data was moved. */
    private Path replace(DataDir dir, NewCluster cluster, String name, String entry) throws IOException {
        DurableDirectories.remove(dir.draft().root());
        cluster.writeMember(dir.draft().root(), Optional.empty(), name, entry, progress);
        Path former = dir.root().resolve("member.before-" + cluster.revision());
        dir.replaceMember(former);
        return former;
    }
}
