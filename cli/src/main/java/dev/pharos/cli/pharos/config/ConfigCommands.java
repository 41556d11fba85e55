package dev.pharos.cli.pharos.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.Patch;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.config.ConfigStore.Change;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.discovery.internal.RegistryAccess;
import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands of {@code pharos config}. */
public final class ConfigCommands {
    public static final String SUMMARY = """
            Publishes versions of shared configuration, shows which version each instance runs, and reverts changes.
            Each application has its own files and versions. See docs/use/configuration.md.""";

    /** The flags of all commands. */
    public static final List<Flag> FLAGS = Stream.concat(
                    Stream.of(Flag.string("config-prefix", ConfigKeys.DEFAULT_ROOT, "key prefix of the configuration")),
                    ServicesContext.CONNECTION_FLAGS.stream())
            .toList();

    private static final Flag ALL =
            Flag.bool("all", "include all files and keys, not only YAML, JSON and properties files");
    private static final Flag NO_DELETE = Flag.bool("no-delete", "keep published files that DIR does not have");
    private static final Flag PRUNE =
            Flag.bool("prune", "also delete the files of other applications; shared files only if DIR has others");
    private static final Flag APPLICATION =
            Flag.string("application", "", "only this application; \"application\" is the shared configuration");
    private static final List<Flag> PUBLISHING = List.of(
            APPLICATION,
            StatusInquiry.WAIT,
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
            Validates files, shows the diff, asks for confirmation, and publishes a version of each application in DIR
            DIR contains APP.yml, or APP/application.yml and APP/application-PROFILE.yml; also JSON and properties.
            Files of these applications that are missing from DIR are deleted. Other applications, the shared
            configuration and single-property keys are kept. The exit status is 1 if an instance rejects the change.
            In a CI pipeline, use --check for each pull request, and --yes after the merge.""",
            publishing(
                    ALL,
                    PRUNE,
                    NO_DELETE,
                    Flag.bool("check", "only validate the files, and show the diff if endpoints are set")));

    private static final CommandSyntax PULL = new CommandSyntax(
            "pull",
            "DIR [VERSION]",
            "Writes the published files to a directory; asks before overwriting local changes",
            APPLICATION,
            ALL,
            Confirmation.YES);

    private static final CommandSyntax DIFF = new CommandSyntax(
            "diff",
            "DIR | VERSION [VERSION]",
            """
            Shows what a push of DIR would change, what has changed since a version, or how two versions differ
            Write ./7 for a directory whose name is a number.""",
            ALL,
            APPLICATION,
            PRUNE,
            NO_DELETE,
            Flag.bool("exit-code", "exit with status 1 if there is a difference"));

    private static final CommandSyntax HISTORY = new CommandSyntax("history", "[APPLICATION]", """
            Lists the last 50 versions of one application, or of each application
            Compaction does not remove versions.""");

    private static final CommandSyntax ROLLBACK = new CommandSyntax(
            "rollback",
            "[VERSION]",
            """
            Reverts one version of an application, after showing the diff and asking for confirmation
            Only the files that VERSION changed get their previous content. Without VERSION, reverts the newest
            change, which must be a push.""",
            publishing(Flag.string("to", "", "return to this version, which reverts all later versions")));

    private static final CommandSyntax STATUS = new CommandSyntax("status", "APPLICATION", """
            Shows which version each instance runs, and which change it has rejected and why
            A name that several applications read, such as "application", queries all of them. The exit status is 1 if
            an instance has rejected a change or does not respond.""", StatusInquiry.WAIT);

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
                new ConfigKeys(
                        ServicesContext.optionalString(command, "config-prefix")
                                .orElseThrow(() -> ExitException.badArguments("--config-prefix must not be empty")),
                        ConfigKeys.SHARED_APPLICATION));
    }

    public static List<Command> all() {
        return List.of(
                command(PUSH, 1, 1, ConfigCommands::push),
                command(PULL, 1, 2, ConfigCommands::pull),
                command(DIFF, 1, 2, ConfigCommands::diff),
                command(HISTORY, 0, 1, ConfigCommands::history),
                command(ROLLBACK, 0, 1, ConfigCommands::rollback),
                command(STATUS, 1, 1, ConfigCommands::status));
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

    private void status(List<String> arguments) throws InterruptedException {
        try (StatusInquiry inquiry = new StatusInquiry(store, command)) {
            inquiry.show(arguments.get(0));
        }
    }

    /** An empty value, as from an unset variable of a script, must not select all applications. */
    private Optional<String> namedApplication() {
        return Optional.of(ByteText.toUnicode(command.arguments().string(APPLICATION.name())))
                .filter(name -> command.arguments().isSet(APPLICATION.name()))
                .map(name -> ExitException.checkingArguments(() -> store.keys.withApplication(name))
                        .application());
    }

    /** Each application numbers its own versions, so a command for a version needs to know the application. */
    private ConfigState readOneApplication() {
        return store.read(namedApplication().orElseGet(() -> {
            SortedSet<String> names = store.visibleApplications();
            if (names.size() != 1) {
                throw new IllegalStateException(
                        names.isEmpty()
                                ? "no configuration has been pushed yet"
                                : "each application has its own versions, so add --application with one of: "
                                        + abbreviate(List.copyOf(names)));
            }
            return names.first();
        }));
    }

    /** With {@code --application}, a directory that has no entry of that name is the application's own directory. */
    private LocalFiles directory() {
        Path path = RawProcessArguments.path(command.positional().get(0));
        Optional<String> owner = namedApplication()
                .filter(name -> Stream.concat(Stream.of(""), ConfigFormat.extensions())
                        .noneMatch(extension -> Files.exists(path.resolve(name + extension))));
        return new LocalFiles(path, store.keys, command.arguments().isTrue(ALL.name()), owner);
    }

    private SortedMap<String, Path> selectedFiles(LocalFiles directory) throws IOException {
        SortedMap<String, Path> paths = directory.find();
        namedApplication()
                .ifPresent(name ->
                        paths.keySet().removeIf(key -> !applicationOf(key).equals(name)));
        return paths;
    }

    private String applicationOf(String key) {
        return store.keys.ownerOf(key).application();
    }

    private void push(List<String> arguments) throws IOException, InterruptedException {
        LocalFiles directory = directory();
        SortedMap<String, Path> paths = selectedFiles(directory);
        SortedMap<String, Bytes> local = LocalFiles.read(paths);
        if (local.isEmpty()) {
            throw new IllegalStateException(arguments.get(0) + " has no files that end in "
                    + String.join(", ", ConfigFormat.extensions().toList()) + "; add --all to include other files");
        }
        check(local, paths);
        boolean isCheck = command.arguments().isTrue("check");
        if (isCheck) {
            report("All " + local.size() + " files are valid.");
            if (!cluster.hasEndpoints()) {
                cluster.print(() -> "To compare the files with a cluster, add --endpoints.\n", JsonObject::new);
                return;
            }
        }
        publish(changesOfPush(directory, local), message().orElse(""), isCheck);
    }

    private void check(Map<String, Bytes> files, Map<String, Path> paths) {
        List<String> problems = new ArrayList<>();
        files.forEach((key, content) -> {
            try {
                ConfigFormat.check(key, content);
            } catch (InvalidConfigException invalid) {
                problems.add("  "
                        + TerminalText.line(
                                String.valueOf(invalid.getMessage()).replace(key, String.valueOf(paths.get(key)))));
            }
        });
        if (!problems.isEmpty()) {
            throw new IllegalStateException(
                    "nothing was published; correct these files:\n" + String.join("\n", problems));
        }
    }

    private List<Change> changesOfPush(LocalFiles directory, Map<String, Bytes> local) throws IOException {
        boolean deletes =
                Files.isDirectory(directory.directory()) && !command.arguments().isTrue(NO_DELETE.name());
        boolean prunes = command.arguments().isTrue(PRUNE.name());
        if (prunes && !deletes) {
            throw ExitException.badArguments("--prune needs a directory, and cannot be combined with --no-delete");
        }
        Set<String> names =
                new TreeSet<>(local.keySet().stream().map(this::applicationOf).toList());
        if (directory.owner().isEmpty()) {
            requireUnambiguous(directory);
        }
        if (prunes && namedApplication().isEmpty()) {
            store.visibleApplications().stream()
                    .filter(name -> !name.equals(ConfigKeys.SHARED_APPLICATION))
                    .forEach(names::add);
        }
        List<Change> changes = new ArrayList<>();
        for (String name : names) {
            ConfigState state = store.read(name);
            SortedMap<String, Bytes> target = new TreeMap<>(state.files());
            if (deletes && (prunes || !state.layout().isShared())) {
                target.keySet().removeIf(directory::covers);
            }
            target.putAll(Maps.filterKeys(local, key -> applicationOf(key).equals(name)));
            changes.add(new Change(state, target));
        }
        List<String> singles = changes.stream()
                .flatMap(change -> change.target().keySet().stream())
                .filter(key -> !directory.covers(key))
                .toList();
        if (!singles.isEmpty()) {
            report("These single-property keys are kept, and override the files: " + abbreviate(singles) + ".");
        }
        return changes;
    }

    /** Rejects the files at the top of a directory that may be meant for another application than their names say. */
    private void requireUnambiguous(LocalFiles directory) throws IOException {
        SortedMap<String, Path> paths = directory.find();
        Set<String> names = paths.keySet().stream()
                .map(this::applicationOf)
                .filter(name -> !name.equals(ConfigKeys.SHARED_APPLICATION))
                .collect(Collectors.toSet());
        Maps.filterValues(paths, directory::isAtTop).forEach((key, file) -> {
            if (!store.keys.ownerOf(key).isShared()) {
                requireNoProfile(applicationOf(key), file, names);
            } else if (mayBelongToOneApplication(directory.directory(), names)) {
                throw new IllegalStateException("nothing was published, because " + file
                        + " could belong to one application or to all of them. Add --application NAME if all"
                        + " files are named like this one, or push a directory with one subdirectory"
                        + " for each application. The name \"application\" stands for all");
            }
        });
    }

    private boolean mayBelongToOneApplication(Path directory, Set<String> names) {
        String own = String.valueOf(directory.toAbsolutePath().normalize().getFileName());
        return namedApplication()
                .map(name -> names.equals(Set.of(name)) && !Files.isDirectory(directory.resolve(name)))
                .orElseGet(() ->
                        names.isEmpty() || names.contains("bootstrap") || names.contains(own) || store.isKnown(own));
    }

    private void requireNoProfile(String name, Path file, Set<String> names) {
        for (int hyphen = name.indexOf('-', 1); hyphen > 0; hyphen = name.indexOf('-', hyphen + 1)) {
            String base = name.substring(0, hyphen);
            if (!store.isKnown(name) && (names.contains(base) || store.isKnown(base))) {
                throw new IllegalStateException("nothing was published, because " + file + " could be a profile of "
                        + base + " or a new application. Move it into a directory named " + base + " or " + name);
            }
        }
    }

    private void rollback(List<String> arguments) throws InterruptedException {
        if (command.arguments().isSet("to") && !arguments.isEmpty()) {
            throw ExitException.badArguments("specify either the version to revert or --to, not both");
        }
        ConfigState state = readOneApplication();
        Rollback rollback = new Rollback(store, state);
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
                List.of(new Change(state, target)),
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

    private void publish(List<Change> all, String message, boolean isCheck) throws InterruptedException {
        long canaries = command.arguments().integer("canary");
        if (canaries < (command.arguments().isSet("canary") ? 1 : 0) || canaries > 1000) {
            throw ExitException.badArguments("--canary must be from 1 to 1000");
        }
        ConfigDiff diff = ConfigDiff.of(all);
        JsonObject json = diff.toJson();
        if (!CommonFlags.isJsonOutput(command.arguments())
                || !command.arguments().isTrue(Confirmation.YES.name())) {
            report(diff.text().stripTrailing());
        }
        boolean isDry = isCheck || command.arguments().isTrue(Confirmation.DRY_RUN.name());
        if (!isDry) {
            store.run(all.stream()
                    .flatMap(change -> change.shown().completion().stream())
                    .toList());
        }
        List<Change> changes = all.stream()
                .filter(change ->
                        change.changesFiles() || !change.shown().unrecorded().isEmpty())
                .toList();
        if (isDry) {
            cluster.print(() -> "Nothing was published.\n", () -> json);
            return;
        }
        if (!changes.isEmpty()) {
            Confirmation.require(
                    command,
                    diff.keys().isEmpty() ? "Record the current files as a new version?" : "Publish these changes?");
        }
        // Repeating a rejected push must fail again, although it changes nothing.
        List<String> watched = watched(changes.isEmpty() ? writable(all) : changes);
        try (StatusInquiry inquiry = new StatusInquiry(store, command)) {
            Map<String, ConfigReport> readers = watched.isEmpty() ? Map.of() : inquiry.findReaders(watched);
            Map<String, Long> versions = canaries == 0 || diff.keys().isEmpty()
                    ? commit(changes, message)
                    : commitAfterTrial(changes, (int) canaries, message);
            json.add("versions", new Gson().toJsonTree(versions));
            cluster.print(() -> versions.isEmpty() ? "Nothing was published.\n" : "", () -> json);
            inquiry.requireAccepted(watched, readers, !versions.isEmpty());
            if (!versions.isEmpty()) {
                report(
                        readers.isEmpty()
                                ? "No running instance has reported on the change."
                                : TerminalText.count(readers.size(), "instance") + " accepted the change.");
            }
        }
    }

    /** A team's directory may contain a copy of the shared files, whose readers its pipeline may not ask. */
    private List<Change> writable(List<Change> all) {
        return all.stream()
                .filter(change -> !change.shown().layout().isShared() || store.mayWriteShared())
                .toList();
    }

    /** Returns the applications that may have running readers. */
    private List<String> watched(List<Change> changes) {
        if (command.arguments().duration(StatusInquiry.WAIT.name()).isZero()) {
            return List.of();
        }
        RegistryAccess access = new RegistryAccess(cluster.client());
        return changes.stream()
                .filter(change -> access.isWatched(change.shown().layout().prefix(), cluster.timeout())
                        .join())
                .map(Change::application)
                .toList();
    }

    private Map<String, Long> commit(List<Change> changes, String message) throws InterruptedException {
        Map<String, Long> versions = new TreeMap<>();
        boolean readsAll = changes.size() > ConfigState.MAX_SEPARATE_APPLICATIONS
                && ConfigStore.unlessDenied(store::allApplications).isPresent();
        for (List<Change> batch :
                Lists.partition(changes, readsAll ? changes.size() : ConfigState.MAX_SEPARATE_APPLICATIONS)) {
            store.publish(batch, origin(message)).forEach((name, version) -> {
                versions.put(name, version);
                report("Published version " + version + " of " + TerminalText.line(name) + ".");
            });
        }
        return versions;
    }

    private Map<String, Long> commitAfterTrial(List<Change> changes, int count, String message)
            throws InterruptedException {
        ConfigDiff diff = ConfigDiff.of(changes);
        try (Canary canary = new Canary(store, command.signals(), line -> report(TerminalText.line(line)))) {
            canary.run(diff.keys(), diff.after(), count, command.arguments().duration("canary-time"));
            return commit(changes, message);
        } catch (Canary.FailedException failure) {
            throw new IllegalStateException(
                    "nothing was published, because " + TerminalText.line(String.valueOf(failure.getMessage())),
                    failure);
        }
    }

    private ConfigVersion.Origin origin(String message) {
        String author = ServicesContext.optionalString(command, "author")
                .or(cluster.client()::user)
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
        SortedMap<String, Bytes> all = new TreeMap<>();
        if (arguments.size() > 1) {
            all.putAll(store.filesOf(readOneApplication(), number(arguments.get(1))));
        } else {
            namedApplication()
                    .map(Set::of)
                    .orElseGet(store::visibleApplications)
                    .forEach(name -> all.putAll(store.read(name).files()));
        }
        SortedMap<String, Bytes> files = new TreeMap<>(all);
        files.keySet().removeIf(key -> !directory.covers(key));
        Files.createDirectories(directory.directory());
        SortedMap<String, Path> paths = selectedFiles(directory);
        SortedMap<String, Bytes> local = LocalFiles.read(paths);
        List<String> overwritten = ConfigVersion.differences(local, files).stream()
                .filter(key -> local.containsKey(key) && files.containsKey(key))
                .toList();
        if (!overwritten.isEmpty()) {
            Confirmation.require(
                    command, ByteText.ofUnicode("Overwrite the local changes to " + abbreviate(overwritten) + "?"));
        }
        for (Map.Entry<String, Bytes> file : files.entrySet()) {
            if (!Objects.equals(file.getValue(), local.get(file.getKey()))) {
                directory.write(file.getKey(), file.getValue(), paths);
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
                                .map(key -> key.replaceFirst(Pattern.quote(store.keys.root()), ""))
                                .toList()))
                + (keys.size() > SHOWN_KEYS ? " and " + (keys.size() - SHOWN_KEYS) + " more" : "");
    }

    private void diff(List<String> arguments) throws IOException {
        ConfigDiff diff;
        if (arguments.size() == 1 && !arguments.get(0).matches("\\d+")) {
            diff = ConfigDiff.of(changesOfPush(directory(), LocalFiles.read(selectedFiles(directory()))));
        } else {
            ConfigState state = readOneApplication();
            diff = new ConfigDiff(
                    store.filesOf(state, number(arguments.get(0))),
                    arguments.size() == 1 ? state.files() : store.filesOf(state, number(arguments.get(1))));
        }
        cluster.print(diff::text, diff::toJson);
        if (command.arguments().isTrue("exit-code") && !diff.keys().isEmpty()) {
            throw ExitException.silent(1);
        }
    }

    private void history(List<String> arguments) {
        AlignedColumns table = AlignedColumns.withHead("APPLICATION", "VERSION", "TIME", "AUTHOR", "FILES", "MESSAGE");
        List<String> direct = new ArrayList<>();
        JsonArray rows = new JsonArray();
        for (String name : arguments.isEmpty() ? store.visibleApplications() : arguments) {
            ConfigState state = store.read(name);
            if (direct.addAll(state.unrecorded())) {
                table.row(
                        name,
                        "-",
                        "",
                        "",
                        abbreviate(state.unrecorded()),
                        "Written directly; the next version records it");
            }
            for (ConfigVersion version : state.versions().descendingMap().values()) {
                ConfigVersion.Origin origin = version.origin();
                table.row(
                        name,
                        Long.toString(version.number()),
                        origin.time().toString(),
                        origin.author(),
                        abbreviate(state.changesOf(version)),
                        origin.message().lines().findFirst().orElse(""));
                rows.add(toJson(state, version));
            }
        }
        JsonObject json = new JsonObject();
        json.add("versions", rows);
        json.add("writtenDirectly", array(direct));
        cluster.print(
                () -> rows.isEmpty() && direct.isEmpty()
                        ? "There are no versions; to publish a version, run: pharos config push DIR\n"
                        : table.toString(),
                () -> json);
    }

    private static JsonObject toJson(ConfigState state, ConfigVersion version) {
        JsonObject row = new JsonObject();
        row.addProperty("application", state.layout().application());
        row.addProperty("version", version.number());
        row.addProperty("time", version.origin().time().toString());
        row.addProperty("author", version.origin().author());
        row.addProperty("message", version.origin().message());
        row.add("keys", array(state.changesOf(version)));
        return row;
    }

    private static JsonArray array(List<String> keys) {
        JsonArray array = new JsonArray();
        keys.forEach(array::add);
        return array;
    }

    /** The difference between two states of the configuration. */
    private record ConfigDiff(Map<String, Bytes> before, Map<String, Bytes> after) {
        private static final int CONTEXT_LINES = 3;
        private static final int MAX_LINES = 4000;

        static ConfigDiff of(List<Change> changes) {
            ConfigDiff diff = new ConfigDiff(new TreeMap<>(), new TreeMap<>());
            for (Change change : changes) {
                diff.before.putAll(change.shown().files());
                diff.after.putAll(change.target());
            }
            return diff;
        }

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
