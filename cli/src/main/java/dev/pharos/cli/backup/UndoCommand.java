package dev.pharos.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.backup.archive.WorkFolder;
import dev.pharos.cli.etcdutl.console.FileErrorText;
import dev.pharos.cli.operate.ConsolePages;
import dev.pharos.cli.output.AlignedColumns;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.CommonFlags;
import dev.pharos.cli.runtime.Confirmation;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RawProcessArguments;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.services.ServicesContext;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.UndoPlan;
import dev.pharos.wire.internal.UndoPlan.Scope;
import dev.pharos.wire.internal.UndoPlan.State;
import dev.pharos.wire.internal.UndoPlan.Step;
import dev.pharos.wire.internal.text.TerminalText;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/** {@code pharos undo}: writes back the values that a prefix had at a moment. {@link UndoPlan} has the rules. */
public final class UndoCommand implements Command {
    private static final int SHOWN_KEYS = 40;
    private static final int SHOWN_CHARS = 30;
    private static final String UNTIL = " --until ";

    /** For how long an age such as 10m means the same revision as in an interrupted run. */
    private static final Duration RESUME_TIME = Duration.ofHours(1);

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "",
                "--prefix PREFIX --to MOMENT",
                """
                Writes back the values that keys had before a mistake; it shows them first, and asks
                Keys that were written after the mistake stay, and so do keys with leases. If it is interrupted, run it
                again. For example: pharos undo --prefix config/ --to 10m
                See docs/operate/recovery.md.""",
                Flag.string("prefix", "", "the keys to look at"),
                Flag.string("to", "", "a moment before the mistake: " + Moment.FORMS),
                Flag.string("until", "", "the mistake's last moment; then the keys that it created are deleted, too"),
                Flag.bool("overwrite", "also undo all later writes, so that the prefix is as it was"),
                Flag.string("from", "", "take the old values from this backup, if the cluster's history is compacted"),
                BackupCommands.KEY_FILE,
                Confirmation.DRY_RUN,
                Confirmation.YES);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        ServicesContext.positional(command, 0, 0);
        if (!command.arguments().isSet("prefix")) {
            throw ExitException.badArguments("--prefix is missing; --prefix '' stands for all keys");
        }
        BackupCommands.required(command, "to");
        if (command.arguments().isSet("until") && command.arguments().isTrue("overwrite")) {
            throw ExitException.badArguments("give either --until or --overwrite");
        }
        if (command.arguments().isSet("until")) {
            BackupCommands.required(command, "until");
        }
        KeyRange range = KeyRange.prefix(
                Bytes.copyOf(command.arguments().string("prefix").getBytes(StandardCharsets.ISO_8859_1)));
        Moment moment = Moment.of(command, "to");
        try (ServicesContext cluster = ServicesContext.connect(command)) {
            ResponseHeader present = KeyPages.present(cluster, range);
            Path note = resumeNote(command, present.getClusterId());
            List<Moment> moments = resumed(note, cluster).orElse(List.of(moment, Moment.of(command, "until")));
            State then = read(command, cluster, range, moments.get(0));
            if (then.revision() > present.getRevision()) {
                throw new IllegalStateException("revision " + then.revision() + " is in the future: the cluster is at "
                        + present.getRevision());
            }
            State now = new State(new KeyPages(cluster, range, present.getRevision()), present.getRevision());
            if (!then.pairs().iterator().hasNext() && !now.pairs().iterator().hasNext()) {
                throw new IllegalStateException(
                        "no key has this prefix, neither now nor at revision " + then.revision());
            }
            UndoPlan plan = command.arguments().isSet("until")
                    ? planUntil(readEnd(command, cluster, range, moments.get(1)), then, now)
                    : new UndoPlan(
                            then,
                            now,
                            revision -> new KeyPages(cluster, range, revision).unlessCompacted(),
                            command.arguments().isTrue("overwrite") ? Scope.EVERYTHING : Scope.GUESSED,
                            0);
            undo(command, cluster, plan, then.revision(), note);
        } catch (CallFailedException failure) {
            if (failure.is(EtcdError.COMPACTED)) {
                throw ExitException.error(
                        "the cluster's history of that moment is compacted; choose a later one, or take the"
                                + " old values from a backup with --from");
            }
            throw failure;
        } catch (IOException failure) {
            throw ExitException.error(FileErrorText.of(failure));
        }
    }

    private static State read(RunningCommand command, ServicesContext cluster, KeyRange range, Moment moment)
            throws IOException, InterruptedException {
        Optional<String> backup = command.arguments().optionalString("from");
        if (backup.isEmpty()) {
            long revision = revisionOf(moment, cluster);
            return new State(new KeyPages(cluster, range, revision), revision);
        }
        try (WorkFolder work = WorkFolder.create(command.processContext().environment())) {
            StoreImage image = BackupReader.read(command, backup.get(), moment, work);
            return new State(
                    image.pairs(range).stream().map(EncodedKeyValue::toMessage).toList(), image.revision());
        }
    }

    /** A backup is often older than the mistake, so it is only asked for an end that the cluster no longer has. */
    private static State readEnd(RunningCommand command, ServicesContext cluster, KeyRange range, Moment moment)
            throws IOException, InterruptedException {
        try {
            long revision = revisionOf(moment, cluster);
            Optional<State> known =
                    new KeyPages(cluster, range, revision).unlessCompacted().map(pairs -> new State(pairs, revision));
            if (known.isPresent()) {
                return known.get();
            }
        } catch (IllegalStateException unknown) {
            // Without a backup, the read below fails in the same way.
        }
        return read(command, cluster, range, moment);
    }

    private static long revisionOf(Moment moment, ServicesContext cluster) throws InterruptedException {
        if (moment instanceof Moment.Revision revision) {
            return revision.number();
        }
        try {
            return new ConsolePages(cluster)
                    .get("moment", Map.of("time", moment.toString(), "exact", "true"))
                    .getAsJsonObject("past")
                    .get("revision")
                    .getAsLong();
        } catch (ExitException noMember) {
            throw ExitException.error("only members of Pharos know the times of revisions; give a revision");
        } catch (IllegalArgumentException unknown) {
            throw new IllegalStateException(
                    unknown.getMessage() + "; a backup may have that moment, see --from", unknown);
        }
    }

    private static UndoPlan planUntil(State end, State then, State now) {
        if (end.revision() <= then.revision()) {
            throw ExitException.badArguments("--until must come after --to, which is revision " + then.revision());
        }
        State last = end.revision() < now.revision() ? end : now;
        return new UndoPlan(then, now, revision -> Optional.of(last.pairs()), Scope.NAMED, last.revision());
    }

    private static void undo(RunningCommand command, ServicesContext cluster, UndoPlan plan, long revision, Path note)
            throws IOException {
        Preview preview = new Preview();
        plan.forEach(preview::add);
        JsonObject json = preview.toJson(revision);
        if (CommonFlags.isJsonOutput(command.arguments())
                && !command.arguments().isTrue("yes")) {
            cluster.warn(preview.text(revision, plan.end()));
        } else if (!CommonFlags.isJsonOutput(command.arguments())) {
            cluster.print(() -> preview.text(revision, plan.end()), () -> json);
        }
        if (preview.writes() == 0 || command.arguments().isTrue(Confirmation.DRY_RUN.name())) {
            cluster.print(() -> "Nothing was changed.\n", () -> json);
            return;
        }
        Confirmation.require(command, "Write these " + preview.writes() + " keys?");
        boolean hasEnd = command.arguments().isSet("until");
        if (hasEnd || !(Moment.of(command, "to") instanceof Moment.Revision)) {
            saveNote(note, revision + (hasEnd ? UNTIL + plan.end().orElseThrow() : ""), cluster);
        }
        UndoWriter writer = new UndoWriter(cluster, command.progress(), preview.writes());
        plan.forEach(writer::add);
        writer.finish();
        Files.deleteIfExists(note);
        json.addProperty("written", writer.written());
        json.addProperty("changedMeanwhile", preview.writes() - writer.written());
        cluster.print(
                () -> "Wrote " + writer.written() + " keys."
                        + (writer.written() == preview.writes() ? "" : " The others have changed meanwhile, and stay.")
                        + "\n",
                () -> json);
    }

    /** Returns the file in which a run with these arguments notes its revisions while it writes. */
    private static Path resumeNote(RunningCommand command, long clusterId) {
        Map<String, String> environment = command.processContext().environment();
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        String run = clusterId + " " + command.arguments().string("to") + " "
                + command.arguments().string("until") + " "
                + command.arguments().string("prefix");
        return RawProcessArguments.path(environment.getOrDefault("XDG_STATE_HOME", home + "/.local/state"))
                .resolve("pharos/undo-" + UUID.nameUUIDFromBytes(run.getBytes(UTF_8)));
    }

    private static Optional<List<Moment>> resumed(Path note, ServicesContext cluster) throws IOException {
        if (!Files.isRegularFile(note)
                || Files.getLastModifiedTime(note).toInstant().plus(RESUME_TIME).isBefore(Instant.now())) {
            return Optional.empty();
        }
        String revisions = Files.readString(note).strip();
        cluster.warn("continuing an interrupted undo to revision " + revisions + "; to start anew, delete " + note);
        return Optional.of(Stream.of(revisions.split(UNTIL))
                .map(text -> Moment.parse("to", text, Clock.systemUTC()))
                .toList());
    }

    private static void saveNote(Path note, String revisions, ServicesContext cluster) {
        try {
            Files.createDirectories(note.resolveSibling("."));
            DurableFiles.replace(note, revisions + "\n");
        } catch (IOException readOnly) {
            cluster.warn("if this is interrupted, run it again with --to " + revisions);
        }
    }

    /** Counts the steps, and keeps the first ones of each kind. */
    private static final class Preview {
        private final Map<UndoPlan.Action, Long> counts = new EnumMap<>(UndoPlan.Action.class);
        private final List<Step> shown = new ArrayList<>();

        void add(Step step) {
            if (counts.merge(step.action(), 1L, Long::sum) <= SHOWN_KEYS) {
                shown.add(step);
            }
        }

        long writes() {
            return counts.keySet().stream()
                    .filter(UndoPlan.Action::writes)
                    .mapToLong(counts::get)
                    .sum();
        }

        String text(long revision, OptionalLong end) {
            if (counts.isEmpty()) {
                return "The keys are as they were at revision " + revision + ".\n";
            }
            AlignedColumns table =
                    AlignedColumns.withHead("ACTION", "KEY", "AT REVISION " + revision, "NOW", "WRITTEN IN");
            for (UndoPlan.Action action : counts.keySet()) {
                shown.stream()
                        .filter(step -> step.action() == action)
                        .forEach(step -> table.row(
                                label(action),
                                TerminalText.line(step.key().toStringUtf8()),
                                excerpt(step.then()),
                                excerpt(step.now()),
                                step.now().getModRevision() == 0
                                        ? ""
                                        : Long.toString(step.now().getModRevision())));
                if (counts.get(action) > SHOWN_KEYS) {
                    table.row(label(action), "and " + (counts.get(action) - SHOWN_KEYS) + " more", "", "", "");
                }
            }
            boolean leavesSome =
                    counts.containsKey(UndoPlan.Action.LEAVE_LATER) || counts.containsKey(UndoPlan.Action.LEAVE_NEW);
            return table + explain(revision, end) + (leavesSome ? " --overwrite undoes the rest, too.\n" : "\n");
        }

        private static String explain(long revision, OptionalLong end) {
            if (end.isEmpty()) {
                return "No key was deleted, so each key's first change counts as the mistake; --until limits that.";
            }
            return end.getAsLong() == revision
                    ? "The history of the deletion is compacted, so keys that exist stay; --until names the"
                            + " mistake's end."
                    : "The mistake ends with revision " + end.getAsLong() + ", so keys that were written later stay.";
        }

        private static String label(UndoPlan.Action action) {
            return switch (action) {
                case RESTORE -> "restore";
                case REVERT -> "revert";
                case DELETE -> "delete";
                case LEAVE_LATER -> "leave: written later";
                case LEAVE_NEW -> "leave: new";
                case LEAVE_LEASED -> "leave: has a lease";
            };
        }

        private static String excerpt(KeyValue pair) {
            String text = TerminalText.line(pair.getValue()
                    .substring(0, Math.min(SHOWN_CHARS, pair.getValue().size()))
                    .toStringUtf8());
            return pair.getCreateRevision() == 0
                    ? "-"
                    : "\"" + text + (pair.getValue().size() > SHOWN_CHARS ? "...\"" : "\"");
        }

        JsonObject toJson(long revision) {
            JsonObject numbers = new JsonObject();
            JsonArray keys = new JsonArray();
            Stream.of(UndoPlan.Action.values())
                    .forEach(action -> numbers.addProperty(
                            action.name().toLowerCase(Locale.ROOT), counts.getOrDefault(action, 0L)));
            for (Step step : shown) {
                JsonObject key = new JsonObject();
                key.addProperty("key", step.key().toStringUtf8());
                key.addProperty("action", step.action().name().toLowerCase(Locale.ROOT));
                keys.add(key);
            }
            JsonObject json = new JsonObject();
            json.addProperty("revision", revision);
            json.add("counts", numbers);
            json.add("firstKeys", keys);
            json.addProperty("written", 0);
            return json;
        }
    }
}
