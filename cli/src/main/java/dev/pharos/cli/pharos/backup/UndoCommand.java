package dev.pharos.cli.pharos.backup;

import com.google.common.collect.Sets;
import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ConsoleApiClient;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.formats.internal.RecipeKeys;
import dev.pharos.kvstore.backup.UndoPlan;
import dev.pharos.kvstore.backup.UndoPlan.Action;
import dev.pharos.kvstore.backup.UndoPlan.Step;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.recovery.backup.Moment;
import dev.pharos.recovery.backup.StoreImage;
import dev.pharos.recovery.undo.KeyHistory;
import dev.pharos.recovery.undo.KeyPages;
import dev.pharos.recovery.undo.RecentChanges;
import dev.pharos.recovery.undo.Revisions;
import dev.pharos.recovery.undo.UndoWriter;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.io.IOException;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * {@code pharos undo}: lists the recent changes of a prefix, reverts one of them, or resets the prefix to a moment.
 * {@link UndoPlan} has the rules.
 */
public final class UndoCommand {
    private static final int SHOWN_CHARS = 30;
    private static final int SHOWN_KEYS = 5;
    private static final Set<String> SECRET_FLAGS = Set.of("password", "auth-jwt-token");

    private static final CommandSyntax SYNTAX = new CommandSyntax(
            "",
            "--prefix PREFIX [--revision REVISION | --to POINT]",
            """
            Reverts a change to keys, such as an accidental deletion
            With only --prefix, lists the recent changes, the likely mistake first. With --revision or --to, shows the
            plan and asks for confirmation. The exit status is 1 if a key cannot be restored.
            For example: pharos undo --prefix config/
            See docs/operate/recovery.md.""",
            Flag.string("prefix", "", "key prefix to examine; '' selects all keys"),
            Flag.string("revision", "", "revert this revision, or a range such as 17..20; other keys are not changed"),
            Flag.string("to", "", "reset the whole prefix to an earlier point: " + Moment.FORMS),
            Flag.string("since", "24h", "list the changes since this revision, age or time"),
            Flag.bool("overwrite", "also discard later changes to the affected keys"),
            Flag.string("from", "", "read the old values from this backup, if the cluster's history is compacted"),
            BackupCommands.KEY_FILE,
            Confirmation.DRY_RUN,
            Confirmation.YES);

    /** The pairs of the prefix at a revision. */
    private record State(Iterable<KeyValue> pairs, long revision) {}

    private final RunningCommand command;
    private final ServicesContext cluster;
    private final KeyHistory history;
    private final KeyPages now;

    private UndoCommand(RunningCommand command, ServicesContext cluster) {
        this.command = command;
        this.cluster = cluster;
        KeyRange range =
                KeyRange.prefix(Bytes.copyOf(ByteText.bytes(command.arguments().string("prefix"))));
        this.now = KeyPages.present(cluster.liveCluster(), range);
        this.history = new KeyHistory(cluster.liveCluster(), new ConsoleApiClient(cluster)::get, range, now.revision());
    }

    public static Command create() {
        return Command.of(SYNTAX, UndoCommand::run);
    }

    private static void run(RunningCommand command) throws IOException, InterruptedException {
        ServicesContext.positional(command, 0, 0);
        if (!command.arguments().isSet("prefix")) {
            throw ExitException.badArguments("--prefix is required; use --prefix '' for all keys");
        }
        if (Stream.of("revision", "to", "since")
                        .filter(command.arguments()::isSet)
                        .count()
                > 1) {
            throw ExitException.badArguments("specify only one of --revision, --to and --since");
        }
        try (ServicesContext cluster = ServicesContext.connect(command)) {
            new UndoCommand(command, cluster).run();
        } catch (CallFailedException failure) {
            throw failure.is(EtcdError.COMPACTED) ? compacted() : failure;
        }
    }

    private static ExitException compacted() {
        return ExitException.error("the cluster has compacted that part of its history;"
                + " add --from BACKUP to read the old values from a backup");
    }

    private void run() throws IOException, InterruptedException {
        if (command.arguments().isSet("revision")) {
            revert(Revisions.parse(command.arguments().string("revision")));
        } else if (command.arguments().isSet("to")) {
            BackupCommands.required(command, "to");
            reset(BackupCommands.moment(command));
        } else {
            list();
        }
    }

    private void list() throws InterruptedException {
        if (command.arguments().isSet("from")) {
            throw ExitException.badArguments(
                    "--from requires --revision or --to; the changes in a backup cannot be listed");
        }
        String since = command.arguments().string("since");
        Moment start = Moment.parse("since", since, Clock.system(ZoneId.systemDefault()));
        RecentChanges recent = RecentChanges.read(history, history.revisionAtOrBefore(start));
        recent.compactedAt()
                .ifPresent(revision -> cluster.warn(
                        "The history up to revision " + revision + " is compacted, so earlier changes are not listed."
                                + " To restore older values, use --to with --from BACKUP."));
        if (recent.revisionCount() == 0) {
            throw ExitException.error("the available history has no changes under this prefix since " + start
                    + ", except to keys with leases and by recipes."
                    + " Check the prefix, or look further back with --since");
        }
        String advice = recent.hasLikelyMistake()
                ? "The likely mistake is listed first. To revert it, run: " + revertCommand(recent)
                : "No change stands out as a mistake. To revert one of them, add --revision.";
        cluster.print(() -> recent.text() + advice + "\n", recent::json);
        if (isTrue(Confirmation.YES.name())) {
            throw failure("nothing was changed, because --yes requires --revision or --to. " + advice);
        }
    }

    private void revert(Revisions revisions) throws IOException, InterruptedException {
        if (revisions.first() == 1) {
            throw ExitException.badArguments("revision 1 cannot be reverted; the first change has revision 2");
        }
        requirePast(revisions.last());
        State before = readForRevert(revisions.first() - 1);
        Optional<UndoPlan.Change> recorded =
                isTrue("overwrite") ? history.forcedChangeOf(revisions) : history.changeOf(revisions);
        UndoPlan.Change change = recorded.isPresent() ? recorded.get() : changeInBackup(before, revisions);
        UndoPlan plan = new UndoPlan(before.pairs(), now, isTrue("overwrite") ? change.ignoringLaterWrites() : change);
        apply(plan, preview(plan, before), "--revision " + revisions);
    }

    private State readForRevert(long revision) throws IOException, InterruptedException {
        try {
            return read(new Moment.Revision(revision));
        } catch (IllegalStateException notInBackup) {
            throw new IllegalStateException(
                    notInBackup.getMessage() + ". Unlike --revision, --to resets the whole prefix, so check its plan",
                    notInBackup);
        }
    }

    /** Without the history, only the states before and after the revisions tell what they changed. */
    private UndoPlan.Change changeInBackup(State before, Revisions revisions) throws IOException, InterruptedException {
        if (revisions.rangeCount() > 1) {
            throw ExitException.badArguments("the cluster has compacted these revisions; revert one range at a time");
        }
        State after = readForRevert(revisions.last());
        Set<ByteString> changed = UndoPlan.differences(before.pairs(), after.pairs());
        if (changed.isEmpty()) {
            throw ExitException.error("revision " + revisions + " changed no key with this prefix");
        }
        cluster.warn("The history is compacted, so keys that were created and deleted again in that part appear"
                + " unchanged. Jobs that were restored and finished there would run again.");
        Set<ByteString> writtenLater =
                Sets.union(UndoPlan.differences(after.pairs(), now), history.keysWrittenAfter(revisions.last()));
        // Across several revisions, a finished job looks like a deleted one.
        return revisions.first() == revisions.last()
                ? UndoPlan.Change.ofRevision(now.range(), before.pairs(), after.pairs(), writtenLater::contains)
                : new UndoPlan.Change(changed::contains, writtenLater::contains, Set.of(), Set.of(), false);
    }

    private void reset(Moment moment) throws IOException, InterruptedException {
        State before = read(moment);
        requirePast(before.revision());
        RecentChanges since = RecentChanges.read(history, before.revision());
        if (since.revisionCount() == 0
                && !before.pairs().iterator().hasNext()
                && !now.iterator().hasNext()) {
            throw ExitException.error("no key has this prefix, either now or at revision " + before.revision());
        }
        UndoPlan plan = new UndoPlan(before.pairs(), now, UndoPlan.Change.everything(since.deletedKeys()));
        Preview preview = preview(plan, before);

        boolean isAmbiguous = since.revisionCount() > 1
                || since.compactedAt().isPresent()
                || (moment instanceof Moment.Time time && time.isAge() && mayRevertAnUndo(preview));
        if (isAmbiguous && preview.writes() + preview.count(Action.STAYS_DELETED) > 0) {
            warnOfOtherWork(moment, before.revision(), since);
        }
        apply(plan, preview, "--to " + before.revision());
        since.lastLoss().ifPresent(loss -> {
            throw failure("revision " + loss + " deleted keys of queues, topics or counters, which --to does not"
                    + " restore. To restore them, run: " + commandWith("--revision " + loss));
        });
    }

    /** An age moves with the clock. When a command is repeated, the only change since then may be its own first run. */
    private boolean mayRevertAnUndo(Preview preview) {
        return preview.count(Action.DELETE) > 0
                || preview.firstReverted
                        .filter(pair -> history.isUnchangedSince(pair.getModRevision() - 1, pair.getKey()))
                        .isPresent();
    }

    /** A time is only an estimate of the mistake, so it is accepted only if an operator reviews the plan. */
    private void warnOfOtherWork(Moment moment, long revision, RecentChanges since) throws InterruptedException {
        // Without the mistake itself, which may be older than the moment, its undo looks like a mistake.
        Moment yesterday = Moment.parse("since", "24h", Clock.systemUTC());
        boolean isKnown = since.hasLikelyMistake()
                && !RecentChanges.read(history, Math.min(revision, history.revisionAtOrBefore(yesterday)))
                        .isUndo(since.likelyMistake());
        String alternative = isKnown ? " To revert only the likely mistake, run: " + revertCommand(since) : "";
        cluster.warn("This discards every change since revision " + revision + ", including correct changes."
                + (since.revisionCount() == 0 ? "" : "\n" + since.text().stripTrailing()));
        if (isUnattended() && moment instanceof Moment.Time) {
            throw failure("nothing was changed, because it is not clear which change is the mistake. To discard all"
                    + " changes since that time, add --overwrite." + alternative);
        }
        if (!alternative.isEmpty()) {
            cluster.warn(alternative.strip());
        }
    }

    private void requirePast(long revision) {
        if (revision > now.revision()) {
            throw ExitException.error(
                    "revision " + revision + " is in the future: the cluster is at revision " + now.revision());
        }
    }

    /**
     * Reads a state from the cluster or the backup. {@code --revision} refers to this cluster, so the backup only
     * replaces its compacted history. {@code --to} refers to the backup, if a backup is given.
     */
    private State read(Moment moment) throws IOException, InterruptedException {
        Optional<String> backup = command.arguments().optionalString("from");
        if (backup.isEmpty() || command.arguments().isSet("revision")) {
            long revision = history.revisionAt(moment);
            requirePast(revision);
            KeyPages pairs = new KeyPages(cluster.liveCluster(), now.range(), revision);
            if (pairs.isAvailable()) {
                return new State(pairs, revision);
            }
        }
        try (WorkDirectory work = WorkDirectory.create(command.processContext().environment())) {
            String location = backup.orElseThrow(UndoCommand::compacted);
            BackupCommands.source(command, location)
                    .clusterId(work)
                    .filter(id -> id != now.header().getClusterId())
                    .ifPresent(id -> warnOfOtherCluster());
            StoreImage image = BackupCommands.read(command, location, moment, work);
            return new State(
                    image.pairs(now.range()).stream()
                            .map(EncodedKeyValue::toMessage)
                            .toList(),
                    image.revision());
        }
    }

    private void warnOfOtherCluster() {
        String problem = "the backup is from another cluster, or from this cluster before a restore";
        if (isUnattended()) {
            throw failure("nothing was changed: " + problem + ". To use the backup anyway, add --overwrite");
        }
        cluster.warn("Warning: " + problem + ".");
    }

    /** Returns whether the plan is applied without review, and the user has not accepted losing other changes. */
    private boolean isUnattended() {
        return isTrue(Confirmation.YES.name()) && !isTrue(Confirmation.DRY_RUN.name()) && !isTrue("overwrite");
    }

    private Preview preview(UndoPlan plan, State before) {
        Preview preview = new Preview(before.revision());
        List<String> skipped = new ArrayList<>();
        plan.forEach(preview::add, key -> skipped.add(key.toStringUtf8()));
        if (!skipped.isEmpty()) {
            cluster.warn("These keys of queues, topics and counters stay as they are, so that no job is repeated and no"
                    + " number is issued twice: "
                    + TerminalText.firstOf(skipped, SHOWN_KEYS));
        }
        if (!CommonFlags.isJsonOutput(command.arguments())) {
            cluster.print(preview::text, JsonObject::new);
        } else if (!isTrue(Confirmation.YES.name())) {
            cluster.warn(preview.text());
        }
        return preview;
    }

    /** @param selection the flags that select the same change at any later time */
    private void apply(UndoPlan plan, Preview preview, String selection) {
        UndoWriter writer = new UndoWriter(cluster.liveCluster(), command.progress(), preview.writes());
        boolean isDryRun = isTrue(Confirmation.DRY_RUN.name());
        String continuation = commandWith(selection
                + (isTrue("overwrite") ? " --overwrite" : "")
                + flags("from", BackupCommands.KEY_FILE.name()));
        try {
            if (preview.writes() > 0 && !isDryRun) {
                Confirmation.require(command, "This changes " + keys(preview.writes()) + " as shown above. Continue?");
                if (preview.writes() > UndoWriter.MAX_OPERATIONS) {
                    cluster.warn("The undo takes several transactions. To resume after an interruption, run: "
                            + continuation);
                }
                writer.write(plan);
            }
        } catch (CallFailedException stopped) {
            printResult(
                    preview, writer, "Changed at least " + writer.written() + " of " + keys(preview.writes()) + ".");
            throw failure("the undo is incomplete: " + stopped.getMessage() + ". To resume, run: " + continuation);
        }
        printResult(
                preview,
                writer,
                writer.written() == 0 ? "Nothing was changed." : "Changed " + keys(writer.written()) + ".");
        List<String> reasons = new ArrayList<>(preview.failures());
        if (!writer.skipped().isEmpty()) {
            reasons.add("another client wrote " + TerminalText.line(String.join(", ", writer.skipped()))
                    + " during the undo, and those values were kept");
        }
        if (!reasons.isEmpty()) {
            throw failure(
                    "not all keys " + (isDryRun ? "can be" : "were") + " restored: " + String.join("; ", reasons));
        }
    }

    private void printResult(Preview preview, UndoWriter writer, String summary) {
        JsonObject json = preview.json();
        json.addProperty("written", writer.written());
        json.add("changedMeanwhile", new Gson().toJsonTree(writer.skipped()));
        String undoCommand = commandWith("--revision " + writer.revisions());
        // Writes to the keys of recipes look like their own traffic.
        boolean isRevertible = writer.written() > 0 && !preview.hasOnlyContent;
        if (isRevertible) {
            json.addProperty("undoCommand", undoCommand);
        }
        cluster.print(
                () -> summary + (isRevertible ? " To revert this undo, run: " + undoCommand : "") + "\n", () -> json);
    }

    private String revertCommand(RecentChanges recent) {
        return commandWith("--revision " + recent.likelyMistake());
    }

    /** Returns a command for the same prefix of the same cluster. */
    private String commandWith(String selection) {
        String[] connection = ConnectionFlags.ALL.stream()
                .map(ConnectionFlags.Definition::name)
                .filter(name -> !SECRET_FLAGS.contains(name))
                .toArray(String[]::new);
        return "pharos undo --prefix "
                + TerminalText.shellWord(ByteText.toUnicode(command.arguments().string("prefix"))) + " " + selection
                + flags(connection);
    }

    /** Formats the named flags that are set, without the password of {@code --user}. */
    private String flags(String... names) {
        StringBuilder flags = new StringBuilder();
        for (String name : names) {
            if (command.arguments().isSet(name)) {
                String value = ByteText.toUnicode(command.arguments().string(name));
                flags.append(" --" + name + "="
                        + TerminalText.shellWord(name.equals("user") ? value.split(":", 2)[0] : value));
            }
        }
        return flags.toString();
    }

    private boolean isTrue(String flag) {
        return command.arguments().isTrue(flag);
    }

    private static ExitException failure(String text) {
        return ExitException.error(ByteText.ofUnicode(text));
    }

    private static String keys(long count) {
        return TerminalText.count(count, "key");
    }

    /** All steps of a plan, with only the beginnings of their values. */
    private static final class Preview {
        private record Row(String key, String before, String now) {}

        private final long revision;
        private final Map<Action, List<Row>> rows = new EnumMap<>(Action.class);

        /** The old pair of the first key that gets another value. */
        private Optional<KeyValue> firstReverted = Optional.empty();

        private boolean hasOnlyContent = true;

        Preview(long revision) {
            this.revision = revision;
        }

        void add(Step step) {
            hasOnlyContent &= RecipeKeys.roleOf(step.key().toStringUtf8(), 0) != RecipeKeys.Role.DATA;
            if (step.action() == Action.REVERT && firstReverted.isEmpty()) {
                firstReverted = Optional.of(step.before());
            }
            rows.computeIfAbsent(step.action(), first -> new ArrayList<>())
                    .add(new Row(step.key().toStringUtf8(), excerpt(step.before()), excerpt(step.now())));
        }

        private static String excerpt(KeyValue pair) {
            int length = Math.min(SHOWN_CHARS, pair.getValue().size());
            String text = pair.getValue().substring(0, length).toStringUtf8();
            return UndoPlan.exists(pair) ? "\"" + text + (pair.getValue().size() > length ? "...\"" : "\"") : "-";
        }

        long count(Action action) {
            return rows.getOrDefault(action, List.of()).size();
        }

        long writes() {
            return Stream.of(Action.values())
                    .filter(Action::writes)
                    .mapToLong(this::count)
                    .sum();
        }

        List<String> failures() {
            List<String> failures = new ArrayList<>();
            if (count(Action.CONFLICT) > 0) {
                failures.add(keys(count(Action.CONFLICT))
                        + " changed again later (add --overwrite to discard later changes)");
            }
            if (count(Action.LEASED) > 0) {
                failures.add(keys(count(Action.LEASED))
                        + " with a lease can be written only by the application that holds the lease");
            }
            if (count(Action.MESSAGE) > 0) {
                failures.add(TerminalText.count(count(Action.MESSAGE), "message")
                        + " of topics would be delivered to all groups again; publish the missing ones again");
            }
            return failures;
        }

        String text() {
            if (rows.isEmpty()) {
                return "There is nothing to revert: the affected keys already have the values of revision " + revision
                        + ".\n";
            }
            AlignedColumns table = AlignedColumns.withHead("ACTION", "KEY", "AT REVISION " + revision, "NOW");
            rows.forEach((action, keys) ->
                    keys.forEach(row -> table.row(label(action), row.key(), row.before(), row.now())));
            return table.toString();
        }

        private static String label(Action action) {
            return switch (action) {
                case RESTORE -> "restore";
                case REVERT -> "revert";
                case DELETE -> "delete";
                case STAYS_DELETED -> "stays deleted: created later";
                case CONFLICT -> "not restored: changed again";
                case MESSAGE -> "not restored: is a message";
                case LEASED -> "not restored: has a lease";
            };
        }

        JsonObject json() {
            JsonObject counts = new JsonObject();
            JsonArray keys = new JsonArray();
            for (Action action : Action.values()) {
                String name = action.name().toLowerCase(Locale.ROOT);
                counts.addProperty(name, count(action));
                for (Row row : rows.getOrDefault(action, List.of())) {
                    JsonObject key = new JsonObject();
                    key.addProperty("key", row.key());
                    key.addProperty("action", name);
                    keys.add(key);
                }
            }
            JsonObject json = new JsonObject();
            json.addProperty("revision", revision);
            json.add("counts", counts);
            json.add("keys", keys);
            return json;
        }
    }
}
