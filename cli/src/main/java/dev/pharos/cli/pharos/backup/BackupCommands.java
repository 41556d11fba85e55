package dev.pharos.cli.pharos.backup;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.recovery.archive.BackupArchive;
import dev.pharos.recovery.archive.BackupArchive.DamagedFileException;
import dev.pharos.recovery.archive.BackupFile;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.recovery.backup.BackupReader;
import dev.pharos.recovery.backup.ContinuousBackup;
import dev.pharos.recovery.backup.ContinuousBackup.Schedule;
import dev.pharos.recovery.backup.Moment;
import dev.pharos.recovery.backup.RestorePlan;
import dev.pharos.recovery.backup.RestorePlan.Choice;
import dev.pharos.recovery.backup.StoreImage;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.wire.internal.GoDuration;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The commands of {@code pharos backup}. */
public final class BackupCommands {
    public static final Flag KEY_FILE = Flag.string(
            "encryption-key-file", "", "file with the encryption key; generate one with: openssl rand -base64 32");
    public static final Flag TO_MOMENT = Flag.string("to", "", "point to restore (default: latest): " + Moment.FORMS);

    public static final Flag LEASE_WAIT = Flag.string(
            "lease-wait",
            "",
            "how long the new members wait before they serve clients (default: the longest TTL of a lock, and at"
                    + " least 1m); use 0s if the old cluster has been down for longer than that");

    public static final Flag COUNTERS = Flag.string(
            "counters", "", "keep or revert: what happens to the counters that changed after the restored point");

    public static final Flag USERS =
            Flag.string("users", "", "keep or revert: the same for users, passwords and permissions");

    static final Flag FROM = Flag.string(
            "from", "", "backup to read: a directory, s3://BUCKET/PREFIX, or a file from etcdctl snapshot save");

    private BackupCommands() {}

    public static List<Command> all() {
        CommandSyntax backup = new CommandSyntax(
                "",
                "--to DIR|s3://BUCKET/PREFIX",
                """
                Backs up a cluster until it is stopped: periodic snapshots, and all changes every few seconds
                Requires the role root. For S3, set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, and AWS_REGION or
                AWS_ENDPOINT_URL. "pharos backup list" shows what a backup covers, and "pharos backup verify" tests
                a restore. See docs/operate/backup.md.""",
                Flag.string("to", "", "destination of the backup; use a separate destination for each cluster"),
                KEY_FILE,
                Flag.string("snapshot-interval", "6h", "time between snapshots"),
                Flag.string("retention", "7d", "how far back a restore can go; older files are deleted"),
                Flag.bool("snapshot-now", "take a snapshot immediately, for example if backup files are damaged"),
                Flag.bool("once", "bring the backup up to date, then exit"));
        CommandSyntax list = new CommandSyntax(
                "list", "--from BACKUP", "Shows which times and revisions a backup covers", FROM, KEY_FILE);
        return List.of(
                Command.of(backup, BackupCommands::backUp),
                Command.of(list, BackupCommands::list),
                new VerifyCommand());
    }

    static String required(RunningCommand command, String flag) {
        return command.arguments()
                .optionalString(flag)
                .orElseThrow(() -> ExitException.badArguments("--" + flag + " is required; run with --help for usage"));
    }

    /** Returns the backup at a location that the user has named, with the key and the credentials of this command. */
    public static BackupReader.Source source(RunningCommand command, String location) {
        return new BackupReader.Source(
                location,
                command.arguments().optionalString(KEY_FILE.name()).map(RawProcessArguments::path),
                command.processContext().environment());
    }

    /** Reads the state of a moment from a backup, and shows the progress and warnings. */
    public static StoreImage read(RunningCommand command, String location, Moment moment, WorkDirectory work)
            throws IOException, InterruptedException {
        return BackupReader.read(source(command, location), moment, work, command.progress(), command::printDiagnostic);
    }

    /** Returns the value of {@code --to}. */
    public static Moment moment(RunningCommand command) {
        return command.arguments()
                .optionalString("to")
                .map(text -> Moment.parse("to", text, Clock.system(ZoneId.systemDefault())))
                .orElse(new Moment.Latest());
    }

    /** Reads the moment of {@code --to}, and applies the flags that say what happens to newer state. */
    public static RestorePlan planRestore(RunningCommand command, String location, WorkDirectory work)
            throws IOException, InterruptedException {
        RestorePlan.Options options = new RestorePlan.Options(
                moment(command), choice(command, COUNTERS), choice(command, USERS), leaseWait(command));
        return RestorePlan.read(source(command, location), options, work, command.progress(), command::printDiagnostic);
    }

    private static Optional<Choice> choice(RunningCommand command, Flag flag) {
        return command.arguments().optionalString(flag.name()).map(text -> switch (text) {
            case "keep" -> Choice.KEEP;
            case "revert" -> Choice.REVERT;
            default -> throw ExitException.badArguments("--" + flag.name() + " must be keep or revert, not " + text);
        });
    }

    public static Optional<Duration> leaseWait(RunningCommand command) {
        return command.arguments().optionalString(LEASE_WAIT.name()).map(text -> {
            if (!text.matches("0|(\\d+(\\.\\d+)?(ms|s|m|h))+")) {
                throw ExitException.badArguments("--lease-wait must be a duration such as 0s, 90s or 5m, not " + text);
            }
            return GoDuration.parse(text);
        });
    }

    static Duration age(RunningCommand command, String flag) {
        String text = command.arguments().string(flag);
        try {
            Duration age = Moment.parseAge(text);
            if (age.compareTo(Duration.ofSeconds(1)) >= 0) {
                return age;
            }
        } catch (IllegalArgumentException malformed) {
            // The message below covers it.
        }
        throw ExitException.badArguments(
                "--" + flag + " must be a duration of at least 1s, such as 90m, 12h or 7d; got \"" + text + "\"");
    }

    private static void backUp(RunningCommand command) throws IOException, InterruptedException {
        if (!command.positional().isEmpty()) {
            throw ExitException.badArguments("unknown command "
                    + command.positional().get(0) + "; use list or verify, or start a backup with --to DESTINATION");
        }
        Schedule schedule = new Schedule(
                age(command, "snapshot-interval"),
                command.arguments().isTrue("snapshot-now"),
                age(command, "retention"));
        String location = required(command, "to");
        try (ServicesContext cluster = ServicesContext.openFollowing(command, DiscoveryKeys.defaults());
                WorkDirectory work =
                        WorkDirectory.create(command.processContext().environment());
                BackupArchive archive = source(command, location).openArchive(work);
                ContinuousBackup backup = new ContinuousBackup(
                        cluster.liveCluster(), archive, work, schedule, text -> log(cluster, text))) {
            if (command.arguments().isTrue("once")) {
                backup.runOnce();
            } else {
                backup.runUntil(command::signals);
            }
            log(cluster, "the backup in " + archive + " ends at revision " + backup.revision());
        }
    }

    private static void log(ServicesContext cluster, String text) {
        synchronized (cluster) {
            cluster.warn(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + text);
        }
    }

    private static void list(RunningCommand command) throws IOException {
        String location = required(command, "from");
        ServicesContext.positional(command, 0, 0);
        AlignedColumns table = AlignedColumns.withHead("FROM", "TO", "FIRST REVISION", "LAST REVISION", "SNAPSHOTS");
        JsonArray rows = new JsonArray();
        try (WorkDirectory work = WorkDirectory.create(command.processContext().environment());
                BackupArchive archive = source(command, location).openArchive(work)) {
            List<Span> spans = spans(archive);
            try {
                Optional<BackupFile> unused = archive.latest();
            } catch (DamagedFileException damage) {
                command.printDiagnostic("warning: the file " + damage.getMessage());
            }
            for (Span span : spans) {
                BackupFile first = span.first();
                BackupFile last = span.last();
                JsonObject row = new JsonObject();
                row.addProperty("from", first.time().toString());
                row.addProperty("to", last.time().toString());
                row.addProperty("firstRevision", first.revision());
                row.addProperty("lastRevision", last.revision());
                row.addProperty("snapshots", span.snapshots());
                rows.add(row);
                table.row(row.asMap().values().stream()
                        .map(JsonElement::getAsString)
                        .toArray(String[]::new));
            }
        }
        command.out().print(CommonFlags.isJsonOutput(command.arguments()) ? rows + "\n" : table.toString());
    }

    /** Moments that can be restored, without a gap. */
    private record Span(BackupFile first, BackupFile last, int snapshots) {}

    /** Derives the spans from the file names alone. */
    private static List<Span> spans(BackupArchive archive) throws IOException {
        List<Span> spans = new ArrayList<>();
        List<BackupFile> changes = List.of();
        for (BackupFile snapshot : archive.snapshots()) {
            Span before = spans.isEmpty() ? null : spans.get(spans.size() - 1);
            if (before == null || !before.first().series().equals(snapshot.series())) {
                changes = archive.changes(snapshot.series(), 0);
            } else if (before.last().revision() >= snapshot.revision()) {
                spans.set(
                        spans.size() - 1,
                        new Span(before.first(), BackupArchive.reach(snapshot, changes), before.snapshots() + 1));
                continue;
            }
            spans.add(new Span(snapshot, BackupArchive.reach(snapshot, changes), 1));
        }
        if (spans.isEmpty()) {
            throw new IllegalStateException("there is no backup in " + archive);
        }
        return spans;
    }
}
