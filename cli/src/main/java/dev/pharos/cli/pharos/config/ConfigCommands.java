package dev.pharos.cli.pharos.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.Patch;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands of {@code pharos config}. */
public final class ConfigCommands {
    public static final String SUMMARY = """
            Publishes versions of shared configuration, shows which version each instance runs, and reverts changes.
            A local file orders.yml is stored in the key config/orders.yml. See docs/use/configuration.md.""";

    /** The flags of all commands. */
    public static final List<Flag> FLAGS = Stream.concat(
                    Stream.of(Flag.string("folder", ConfigKeys.DEFAULT.prefix(), "key prefix of the configuration")),
                    ServicesContext.CONNECTION_FLAGS.stream())
            .toList();

    private static final Flag ALL =
            Flag.bool("all", "include all files and keys, not only YAML, JSON and properties files");
    private static final Flag NO_DELETE = Flag.bool("no-delete", "keep published files that DIR does not have");
    private static final List<Flag> PUBLISHING = List.of(
            Flag.string("message", "", "reason for the change").withShorthand('m'),
            Flag.string("author", "", "author of the change (default: the cluster user, or else the local user)"),
            Flag.integer(
                    "canary",
                    "0",
                    "test each changed file on this many instances, and publish only if they stay healthy"),
            Flag.duration("canary-time", "30s", "how long the canary instances must stay healthy"),
            Confirmation.DRY_RUN,
            Confirmation.YES);

    private static final CommandSyntax PUSH = new CommandSyntax(
            "push",
            "DIR|FILE",
            """
            Validates files, shows the diff, asks for confirmation, and publishes the files as one version
            Includes YAML, JSON and properties files, and deletes published files that are missing from DIR.
            Single-property keys such as config/orders/shipping/days are kept. In a CI pipeline, use --check for each
            pull request, and --yes after the merge.""",
            publishing(
                    ALL,
                    NO_DELETE,
                    Flag.bool("check", "only validate the files, and show the diff if endpoints are set")));

    private static final CommandSyntax PULL = new CommandSyntax(
            "pull",
            "DIR [VERSION]",
            "Writes the published files to a directory; asks before overwriting local changes",
            ALL,
            Confirmation.YES);

    private static final CommandSyntax DIFF = new CommandSyntax(
            "diff",
            "DIR | VERSION [VERSION]",
            """
            Shows what a push of DIR would change, what has changed since a version, or how two versions differ
            Write ./7 for a directory whose name is a number.""",
            ALL,
            NO_DELETE,
            Flag.bool("exit-code", "exit with status 1 if there is a difference"));

    private static final CommandSyntax HISTORY = new CommandSyntax("history", "[NAME]", """
            Lists the last 50 versions, or only the versions that changed files whose names begin with NAME
            Compaction does not remove versions.""");

    private static final CommandSyntax ROLLBACK = new CommandSyntax(
            "rollback",
            "[VERSION]",
            """
            Reverts one version, after showing the diff and asking for confirmation
            Only the files that VERSION changed get their previous content. Without VERSION, reverts the newest
            change, which must be a push.""",
            publishing(
                    Flag.string("application", "", "only change the files and keys of this application"),
                    Flag.string("to", "", "return to this version, which reverts all later versions")));

    private static final CommandSyntax STATUS = new CommandSyntax(
            "status",
            "APPLICATION",
            """
            Shows which version each instance runs, and which change it has rejected and why
            A name that several applications read, such as "application", queries all of them. The exit status is 1 if
            an instance has rejected a change or does not respond.""",
            Flag.duration("wait", "2s", "time to wait for responses; up to 5 times as long for registered instances"));

    private static final int SHOWN_KEYS = 3;

    private interface Action {
        void run(ConfigCommands config, List<String> arguments) throws IOException, InterruptedException;
    }

    private final RunningCommand command;
    private final ServicesContext cluster;
    private final ConfigStore store;

    private ConfigCommands(RunningCommand command, ServicesContext cluster) {
        this.command = command;
        this.cluster = cluster;
        this.store = new ConfigStore(
                cluster,
                new ConfigKeys(ServicesContext.optionalString(command, "folder")
                        .orElseThrow(() -> ExitException.badArguments("--folder must not be empty"))));
    }

    public static List<Command> all() {
        return List.of(
                command(PUSH, 1, 1, ConfigCommands::push),
                command(PULL, 1, 2, ConfigCommands::pull),
                command(DIFF, 1, 2, ConfigCommands::diff),
                command(HISTORY, 0, 1, ConfigCommands::history),
                command(ROLLBACK, 0, 1, ConfigCommands::rollback),
                command(
                        STATUS,
                        1,
                        1,
                        (config, names) -> new StatusInquiry(config.store, config.command).run(names.get(0))));
    }

    private static Flag[] publishing(Flag... more) {
        return Stream.concat(PUBLISHING.stream(), Stream.of(more)).toArray(Flag[]::new);
    }

    private static Command command(CommandSyntax syntax, int min, int max, Action action) {
        return Command.of(syntax, command -> {
            List<String> arguments = ServicesContext.positional(command, min, max);
            try (ServicesContext cluster = ServicesContext.connect(command)) {
                action.run(new ConfigCommands(command, cluster), arguments);
            }
        });
    }

    private LocalFiles directory() {
        return new LocalFiles(
                RawProcessArguments.path(command.positional().get(0)),
                store.keys,
                command.arguments().isTrue(ALL.name()));
    }

    private void push(List<String> arguments) throws IOException, InterruptedException {
        LocalFiles directory = directory();
        SortedMap<String, Bytes> local = directory.read();
        if (local.isEmpty()) {
            throw new IllegalStateException(arguments.get(0) + " has no files that end in "
                    + String.join(", ", ConfigFormat.extensions().toList()) + "; add --all to include other files");
        }
        check(local);
        boolean isCheck = command.arguments().isTrue("check");
        if (isCheck) {
            report("All " + local.size() + " files are valid.");
            if (!command.arguments().isSet("endpoints")
                    && !command.processContext().environment().containsKey("ETCDCTL_ENDPOINTS")) {
                cluster.print(() -> "To compare the files with a cluster, add --endpoints.\n", JsonObject::new);
                return;
            }
        }
        ConfigState state = store.read();
        publish(state, afterPush(state, directory, local), message().orElse(""), isCheck);
    }

    private void check(Map<String, Bytes> files) {
        List<String> problems = new ArrayList<>();
        files.forEach((key, content) -> {
            try {
                ConfigFormat.check(key, content);
            } catch (InvalidConfigException invalid) {
                problems.add("  "
                        + TerminalText.line(String.valueOf(invalid.getMessage())
                                .substring(store.keys.prefix().length())));
            }
        });
        if (!problems.isEmpty()) {
            throw new IllegalStateException(
                    "nothing was published; correct these files:\n" + String.join("\n", problems));
        }
    }

    private SortedMap<String, Bytes> afterPush(ConfigState state, LocalFiles directory, Map<String, Bytes> local) {
        SortedMap<String, Bytes> target = new TreeMap<>(state.files());
        if (Files.isDirectory(directory.directory()) && !command.arguments().isTrue(NO_DELETE.name())) {
            target.keySet().removeIf(directory::covers);
        }
        target.putAll(local);
        List<String> singles = target.keySet().stream()
                .filter(key -> !directory.covers(key)
                        && key.indexOf('/', store.keys.prefix().length()) > 0)
                .toList();
        if (!singles.isEmpty()) {
            report("These single-property keys are kept, and override the files: " + abbreviate(singles) + ".");
        }
        return target;
    }

    private void rollback(List<String> arguments) throws InterruptedException {
        if (command.arguments().isSet("to") && !arguments.isEmpty()) {
            throw ExitException.badArguments("specify either the version to revert or --to, not both");
        }
        ConfigState state = store.read();
        Rollback rollback = new Rollback(
                store,
                state,
                Optional.of(ByteText.toUnicode(command.arguments().string("application")))
                        .filter(name -> command.arguments().isSet("application")));
        SortedMap<String, Bytes> target;
        String subject;
        if (command.arguments().isSet("to")) {
            long version = number(command.arguments().string("to"));
            target = rollback.to(version);
            subject = " to version " + version;
        } else {
            long version = arguments.isEmpty() ? rollback.newestPush() : number(arguments.get(0));
            target = rollback.without(version);
            subject = " version " + version;
        }
        if (target.equals(state.files())) {
            cluster.print(() -> "The files already have that content. Nothing was published.\n", JsonObject::new);
            return;
        }
        publish(
                state,
                target,
                ConfigVersion.Origin.ROLLBACK
                        + subject
                        + message().map(text -> ": " + text).orElse(""),
                false);
    }

    private Optional<String> message() {
        return ServicesContext.optionalString(command, "message");
    }

    private static long number(String text) {
        if (!text.matches("\\d{1,18}")) {
            throw ExitException.badArguments("a version must be a number from pharos config history, not " + text);
        }
        return Long.parseLong(text);
    }

    private void publish(ConfigState state, SortedMap<String, Bytes> target, String message, boolean isCheck)
            throws InterruptedException {
        long canaries = command.arguments().integer("canary");
        if (canaries < (command.arguments().isSet("canary") ? 1 : 0) || canaries > 1000) {
            throw ExitException.badArguments("--canary must be from 1 to 1000");
        }
        ConfigDiff diff = new ConfigDiff(state.files(), target);
        JsonObject json = diff.toJson();
        if (!CommonFlags.isJsonOutput(command.arguments())
                || !command.arguments().isTrue(Confirmation.YES.name())) {
            report(diff.text().stripTrailing());
        }
        boolean isDry = isCheck || command.arguments().isTrue(Confirmation.DRY_RUN.name());
        if (!isDry) {
            store.run(state.completion());
        }
        if (isDry || (diff.keys().isEmpty() && state.unrecorded().isEmpty())) {
            cluster.print(() -> "Nothing was published.\n", () -> json);
            return;
        }
        Confirmation.require(
                command,
                diff.keys().isEmpty() ? "Record the current files as a new version?" : "Publish these changes?");

        long version = canaries == 0 || diff.keys().isEmpty()
                ? store.publish(state.files(), target, origin(message))
                : publishInSteps(diff, target, (int) canaries, message);
        json.addProperty("version", version);
        cluster.print(
                () -> "Published version " + version
                        + ". To follow the rollout, run: pharos config status APPLICATION\n",
                () -> json);
    }

    private long publishInSteps(ConfigDiff diff, SortedMap<String, Bytes> target, int count, String message)
            throws InterruptedException {
        try (Canary canary = new Canary(store, command.signals(), line -> report(TerminalText.line(line)))) {
            canary.run(diff.keys(), target, count, command.arguments().duration("canary-time"));
            return store.publish(diff.before(), target, origin(message));
        } catch (Canary.FailedException failure) {
            throw new IllegalStateException(
                    "nothing was published, because " + TerminalText.line(String.valueOf(failure.getMessage())),
                    failure);
        }
    }

    private ConfigVersion.Origin origin(String message) {
        String author = ServicesContext.optionalString(command, "author")
                .or(() -> ServicesContext.optionalString(command, "user")
                        .or(() -> Optional.ofNullable(
                                        command.processContext().environment().get("ETCDCTL_USER"))
                                .map(ByteText::toUnicode))
                        .map(login -> login.split(":", 2)[0]))
                .orElse(System.getProperty("user.name"));
        return new ConfigVersion.Origin(
                author, message, Instant.now().truncatedTo(ChronoUnit.SECONDS), ConfigMarker.newToken());
    }

    /** Prints a message for the user. With JSON output, it goes to standard error. */
    private void report(String text) {
        (CommonFlags.isJsonOutput(command.arguments()) ? command.err() : command.out())
                .print(ByteText.ofUnicode(text + "\n"))
                .flush();
    }

    private void pull(List<String> arguments) throws IOException {
        LocalFiles directory = directory();
        ConfigState state = store.read();
        SortedMap<String, Bytes> all =
                arguments.size() > 1 ? store.filesOf(state, number(arguments.get(1))) : state.files();
        SortedMap<String, Bytes> files = new TreeMap<>(all);
        files.keySet().removeIf(key -> !directory.covers(key));
        Files.createDirectories(directory.directory());
        SortedMap<String, Bytes> local = directory.read();
        List<String> overwritten = ConfigVersion.differences(local, files).stream()
                .filter(key -> local.containsKey(key) && files.containsKey(key))
                .toList();
        if (!overwritten.isEmpty()) {
            Confirmation.require(
                    command, ByteText.ofUnicode("Overwrite the local changes to " + abbreviate(overwritten) + "?"));
        }
        for (Map.Entry<String, Bytes> file : files.entrySet()) {
            if (!Objects.equals(file.getValue(), local.get(file.getKey()))) {
                directory.write(file.getKey(), file.getValue());
            }
        }
        List<String> leftOut = ConfigVersion.differences(all, files);
        if (!leftOut.isEmpty()) {
            report("Skipped " + abbreviate(leftOut)
                    + (directory.isAll() ? " (not valid as file names)." : "; add --all to include them."));
        }
        local.keySet().removeAll(files.keySet());
        if (!local.isEmpty()) {
            report("These files exist only in the directory: " + abbreviate(List.copyOf(local.keySet())) + ".");
        }
        JsonObject json = new JsonObject();
        json.addProperty("files", files.size());
        cluster.print(
                () -> "Pulled " + TerminalText.count(files.size(), "file") + " into " + arguments.get(0) + ".\n",
                () -> json);
    }

    private String abbreviate(List<String> keys) {
        return TerminalText.line(String.join(
                        ", ",
                        keys.stream()
                                .limit(SHOWN_KEYS)
                                .map(key -> key.replaceFirst(Pattern.quote(store.keys.prefix()), ""))
                                .toList()))
                + (keys.size() > SHOWN_KEYS ? " and " + (keys.size() - SHOWN_KEYS) + " more" : "");
    }

    private void diff(List<String> arguments) throws IOException {
        ConfigState state = store.read();
        ConfigDiff diff = arguments.size() == 1 && !arguments.get(0).matches("\\d+")
                ? new ConfigDiff(
                        state.files(), afterPush(state, directory(), directory().read()))
                : new ConfigDiff(
                        store.filesOf(state, number(arguments.get(0))),
                        arguments.size() == 1 ? state.files() : store.filesOf(state, number(arguments.get(1))));
        cluster.print(diff::text, diff::toJson);
        if (command.arguments().isTrue("exit-code") && !diff.keys().isEmpty()) {
            throw ExitException.silent(1);
        }
    }

    private void history(List<String> arguments) {
        String prefix = store.keys.prefix() + String.join("", arguments);
        ConfigState state = store.read();
        AlignedColumns table = AlignedColumns.withHead("VERSION", "TIME", "AUTHOR", "FILES", "MESSAGE");
        List<String> direct = state.unrecorded().stream()
                .filter(key -> key.startsWith(prefix))
                .toList();
        if (!direct.isEmpty()) {
            table.row("-", "", "", abbreviate(direct), "Written directly; the next version records it");
        }
        JsonArray rows = new JsonArray();
        for (ConfigVersion version : state.versions().descendingMap().values()) {
            List<String> keys = state.changesOf(version).stream()
                    .filter(key -> key.startsWith(prefix))
                    .toList();
            if (arguments.isEmpty() || !keys.isEmpty()) {
                ConfigVersion.Origin origin = version.origin();
                table.row(
                        Long.toString(version.number()),
                        origin.time().toString(),
                        origin.author(),
                        abbreviate(keys),
                        origin.message().lines().findFirst().orElse(""));
                JsonObject row = new JsonObject();
                row.addProperty("version", version.number());
                row.addProperty("time", origin.time().toString());
                row.addProperty("author", origin.author());
                row.addProperty("message", origin.message());
                row.add("keys", array(keys));
                rows.add(row);
            }
        }
        JsonObject json = new JsonObject();
        json.add("versions", rows);
        json.add("writtenDirectly", array(direct));
        cluster.print(
                () -> rows.isEmpty() && direct.isEmpty()
                        ? "There are no versions of " + prefix + "; to publish a version, run: pharos config push DIR\n"
                        : table.toString(),
                () -> json);
    }

    private static JsonArray array(List<String> keys) {
        JsonArray array = new JsonArray();
        keys.forEach(array::add);
        return array;
    }

    /**
     * A directory that mirrors a configuration prefix. Hidden files, such as those of Git, never count.
     *
     * @param isAll whether all other files count, or only those in YAML, JSON and properties
     */
    private record LocalFiles(Path directory, ConfigKeys keys, boolean isAll) {
        private static final int MAX_DEPTH = 50;

        /** Returns whether a key is one that the directory can have. */
        boolean covers(String key) {
            String name = "/" + key.substring(keys.prefix().length());
            return (isAll || ConfigFormat.of(key).isPresent())
                    && !name.contains("/.")
                    && !name.contains("//")
                    && !name.endsWith("/")
                    && !name.matches("(?s).*[\\\\\\p{Cntrl}].*");
        }

        /** Returns the contents by their keys. An oversized file is truncated to one byte above the limit. */
        SortedMap<String, Bytes> read() throws IOException {
            SortedMap<String, Bytes> files = new TreeMap<>();
            Files.walkFileTree(directory, Set.of(FileVisitOption.FOLLOW_LINKS), MAX_DEPTH, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
                    return !path.equals(directory)
                                    && path.getFileName().toString().startsWith(".")
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                    StringJoiner key = new StringJoiner("/", keys.prefix(), "");
                    (path.equals(directory) ? path.getFileName() : directory.relativize(path))
                            .forEach(part -> key.add(part.toString()));
                    if (covers(key.toString()) && !attributes.isOther()) {
                        // Otherwise a pull request could link to any file of the CI machine and have it printed.
                        if (!isOwn(path)) {
                            throw new IllegalStateException(path + " is a symbolic link that leads out of " + directory
                                    + ", or to a hidden file; copy the file instead");
                        }
                        try (InputStream in = Files.newInputStream(path)) {
                            files.put(key.toString(), Bytes.wrapUnsafe(in.readNBytes(ConfigState.MAX_FILE_BYTES + 1)));
                        }
                    }
                    return FileVisitResult.CONTINUE;
                }
            });
            return files;
        }

        /** Kubernetes mounts files as links into a directory whose name begins with two dots. */
        private boolean isOwn(Path file) throws IOException {
            Path real = file.toRealPath();
            Path root = directory.toRealPath();
            return real.startsWith(root) && !root.relativize(real).toString().matches("(?s)(.*[/\\\\])?\\.[^.].*");
        }

        /** Writes the file of a key that it {@link #covers}. */
        void write(String key, Bytes content) throws IOException {
            Path file = directory.resolve(key.substring(keys.prefix().length()));
            Files.createDirectories(file.resolveSibling("."));
            DurableFiles.replace(file, out -> out.write(content.toByteArray()));
        }
    }

    /** The difference between two states of the configuration. */
    private record ConfigDiff(Map<String, Bytes> before, Map<String, Bytes> after) {
        private static final int CONTEXT_LINES = 3;
        private static final int MAX_LINES = 4000;

        List<String> keys() {
            return ConfigVersion.differences(before, after);
        }

        private String action(String key) {
            return !before.containsKey(key) ? "added" : after.containsKey(key) ? "changed" : "deleted";
        }

        private static List<String> lines(@Nullable Bytes content) {
            return content == null ? List.of() : content.toUtf8().lines().toList();
        }

        private String unified(String key) {
            List<String> old = lines(before.get(key));
            List<String> next = lines(after.get(key));
            // The usual algorithm is easier to read, but needs quadratic memory.
            Patch<String> patch = old.size() + next.size() < MAX_LINES
                    ? DiffUtils.diff(old, next)
                    : DiffUtils.diff(old, next, new MyersDiffWithLinearSpace<>());
            List<String> hunks = UnifiedDiffUtils.generateUnifiedDiff("", "", old, patch, CONTEXT_LINES);
            return hunks.stream()
                    .skip(2)
                    .map(line -> TerminalText.line(line.replace("\t", "    ").replace("\uFEFF", "")) + "\n")
                    .collect(Collectors.joining());
        }

        String text() {
            StringBuilder text = new StringBuilder();
            for (String key : keys()) {
                String hunks = unified(key);
                text.append("=== " + TerminalText.line(key) + " (" + action(key)
                                + (hunks.isEmpty() && action(key).equals("changed") ? ", line endings only" : "")
                                + ")\n")
                        .append(hunks);
            }
            Map<String, Long> counts =
                    keys().stream().collect(Collectors.groupingBy(this::action, Collectors.counting()));
            return counts.isEmpty()
                    ? "There is no difference.\n"
                    : text + "Files: " + counts.getOrDefault("added", 0L) + " added, "
                            + counts.getOrDefault("changed", 0L) + " changed, " + counts.getOrDefault("deleted", 0L)
                            + " deleted.\n";
        }

        JsonObject toJson() {
            JsonArray changes = new JsonArray();
            for (String key : keys()) {
                JsonObject change = new JsonObject();
                change.addProperty("key", key);
                change.addProperty("action", action(key));
                change.addProperty("diff", unified(key));
                changes.add(change);
            }
            JsonObject json = new JsonObject();
            json.add("changes", changes);
            return json;
        }
    }
}
