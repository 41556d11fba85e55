package dev.pharos.cli.pharos.apps;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.apps.ApplicationStore.Step;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.Quota;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.proto.authpb.Permission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands of {@code pharos apps}. */
public final class AppsCommands {
    public static final String SUMMARY = """
            Manages applications. An application is one identity that owns its service, locks, queues and configuration.
            Requires the role root. See docs/operate/applications.md.""";

    private static final Flag OUT = Flag.string("out", "", "the credentials file to write (default: NAME.credentials)");

    private static final CommandSyntax ADD = new CommandSyntax(
            "add",
            "NAME",
            """
            Creates an application with its user, role, quota and credentials file, or adds permissions to it
            The application may register the service NAME, use all recipes under its own name, and read its
            configuration. Separate several values of a flag with commas.""",
            Flag.string("preset", "", "service (the default), agent, haproxy-template, backup or pipeline"),
            Flag.strings("calls", "", "services that it calls, or '*' for all services"),
            Flag.strings(
                    "shares", "", "shares whose locks, queues and topics it uses together with other applications"),
            Flag.strings("registers", "", "further services whose instances it registers"),
            Flag.strings("configures", "", "applications whose configuration it publishes"),
            Flag.strings("sites", "", "other sites in which it calls the same services and reads its configuration"),
            Flag.strings("imports", "", "sites whose copies it writes, as an agent with --import does"),
            Flag.strings("reads", "", "further prefixes that it reads, such as config/database/"),
            Flag.strings("keys", "", "further prefixes that it reads and writes, such as those of an etcd client"),
            OUT,
            CredentialsIssuer.ENDPOINTS,
            CredentialsIssuer.NO_PASSWORD,
            Confirmation.DRY_RUN,
            Confirmation.YES);
    private static final CommandSyntax LIST = new CommandSyntax("list", "", "Lists the applications");
    private static final CommandSyntax SHOW =
            new CommandSyntax("show", "NAME", "Shows the users, the permissions and the quota of an application");
    private static final CommandSyntax REMOVE = new CommandSyntax(
            "remove",
            "NAME",
            "Deletes the users, the role and the quota of an application, but keeps its data",
            Confirmation.DRY_RUN,
            Confirmation.YES);
    private static final CommandSyntax ROTATE = new CommandSyntax(
            "rotate",
            "NAME",
            """
            Writes new credentials for an application; the old credentials stay valid
            When all instances have the new file, run the command again with --retire.""",
            Flag.bool("retire", "revoke all credentials except the newest, instead of writing new credentials"),
            OUT,
            CredentialsIssuer.ENDPOINTS,
            Confirmation.DRY_RUN,
            Confirmation.YES);
    private static final CommandSyntax APPLY = new CommandSyntax(
            "apply",
            "FILE",
            """
            Gives the applications in a YAML file exactly the permissions that it lists, after showing the plan
            The fields have the names of the flags of "add":
              applications:
                orders: {calls: [stock], shares: [shipping]}
                orders-ci: {preset: pipeline, configures: [orders]}""",
            Flag.string("out", ".", "the directory for the credentials files of new applications"),
            Flag.bool("prune", "also remove the applications that the file does not list"),
            CredentialsIssuer.ENDPOINTS,
            CredentialsIssuer.NO_PASSWORD,
            Confirmation.DRY_RUN,
            Confirmation.YES);

    private static final List<Grant> LISTED = List.of(Grant.REGISTERS, Grant.CALLS, Grant.SHARES, Grant.CONFIGURES);

    private interface Action {
        void run(AppsCommands apps, String argument) throws IOException;
    }

    private final RunningCommand command;
    private final ServicesContext cluster;
    private final ApplicationStore store;
    private final CredentialsIssuer issuer;

    private AppsCommands(RunningCommand command, ServicesContext cluster) {
        this.command = command;
        this.cluster = cluster;
        this.store = new ApplicationStore(cluster);
        this.issuer = new CredentialsIssuer(command, cluster, store);
    }

    public static List<Command> all() {
        return List.of(
                command(ADD, AppsCommands::add),
                command(LIST, (apps, none) -> apps.list()),
                command(SHOW, AppsCommands::show),
                command(REMOVE, AppsCommands::remove),
                command(ROTATE, AppsCommands::rotate),
                command(APPLY, AppsCommands::apply));
    }

    private static Command command(CommandSyntax syntax, Action action) {
        int count = syntax.arguments().isEmpty() ? 0 : 1;
        return Command.of(syntax, command -> {
            String argument = String.join("", ServicesContext.positional(command, count, count));
            try (ServicesContext cluster = ServicesContext.connect(command)) {
                action.run(new AppsCommands(command, cluster), argument);
            }
        });
    }

    private void add(String name) {
        Map<Grant, List<String>> grants = new EnumMap<>(Grant.class);
        for (Grant grant : Grant.values()) {
            grants.put(
                    grant,
                    command.arguments().strings(grant.label()).stream()
                            .map(ByteText::toUnicode)
                            .toList());
        }
        ApplicationSpec spec = ExitException.checkingArguments(() -> new ApplicationSpec(
                name, ServicesContext.optionalString(command, "preset").map(ApplicationSpec::presetNamed), grants));
        // The user is created last, so an application without one may lack a part of its preset.
        boolean isNew = store.usersOf(name).isEmpty();
        List<Step> steps = store.plan(Map.of(name, spec.permissions(store.permissionsOf(name), isNew)), List.of());
        if (isNew) {
            steps.add(issuer.plan(name, fileOf(name)));
        } else if (command.arguments().isSet(OUT.name())) {
            if (!Files.exists(fileOf(name))) {
                throw new IllegalStateException("the application " + name
                        + " exists, and its password cannot be read back. Omit --out to add permissions, or"
                        + " write new credentials with: pharos apps rotate "
                        + name + " --out " + TerminalText.shellWord(fileOf(name).toString()));
            }
            issuer.requireCurrent(name, fileOf(name));
        }
        store.warnOfUnknownNames(spec);
        run(
                steps,
                spec.preset()
                        .filter(preset -> !isNew)
                        .map(preset -> name + " already exists. Also give it the permissions of the preset "
                                + preset.label() + "?"),
                isNew
                        ? "To run " + name + ", set " + CredentialsFile.VARIABLE + " to the path of " + fileOf(name)
                                + "."
                        : "Running instances have the new permissions now.");
    }

    private Path fileOf(String name) {
        return command.arguments()
                .optionalString(OUT.name())
                .map(RawProcessArguments::path)
                .orElseGet(() -> Path.of(name + ".credentials"));
    }

    private void apply(String file) throws IOException {
        Map<String, List<Permission>> wanted = new TreeMap<>();
        ApplicationSpec.readAll(Path.of(file))
                .forEach(spec -> wanted.put(spec.name(), spec.permissions(List.of(), true)));
        List<String> unlisted =
                store.names().stream().filter(name -> !wanted.containsKey(name)).toList();
        boolean prunes = command.arguments().isTrue("prune");
        List<Step> steps = store.plan(wanted, prunes ? unlisted : List.of());
        Path directory = RawProcessArguments.path(command.arguments().string(OUT.name()));
        wanted.keySet().stream()
                .filter(name -> store.usersOf(name).isEmpty())
                .forEach(name -> steps.add(issuer.plan(name, directory.resolve(name + ".credentials"))));
        if (!prunes && !unlisted.isEmpty()) {
            cluster.warn("not in the file, and kept unless you add --prune: " + String.join(", ", unlisted));
        }
        run(steps, Optional.of("Apply this plan?"), "Applied " + file + ".");
    }

    private void remove(String name) {
        List<String> data = store.prefixesWithData(store.require(name));
        run(
                store.plan(Map.of(), List.of(name)),
                Optional.of("Running instances of " + name + " will lose their access. Remove the application?"),
                "Removed " + name + "."
                        + (data.isEmpty()
                                ? ""
                                : " A new application of this name would inherit its data. To delete the data, run:"
                                        + data.stream()
                                                .map(prefix -> "\n  etcdctl del --prefix " + prefix)
                                                .collect(Collectors.joining())));
    }

    private void rotate(String name) {
        List<String> users = store.usersOf(store.require(name));
        if (!command.arguments().isTrue("retire")) {
            run(
                    List.of(issuer.plan(name, fileOf(name))),
                    Optional.empty(),
                    "The old credentials stay valid. When all instances have the new file, run: pharos apps rotate "
                            + name + " --retire");
        } else if (command.arguments().isSet(OUT.name()) || users.size() < 2) {
            throw new IllegalStateException(
                    "nothing was retired. --retire keeps the newest credentials and writes no file, so first"
                            + " run: pharos apps rotate "
                            + name + " --out FILE");
        } else {
            String newest = users.get(users.size() - 1);
            run(
                    users.subList(0, users.size() - 1).stream()
                            .map(user -> new Step(name, "delete the user " + user, () -> store.deleteUser(user)))
                            .toList(),
                    Optional.of("Instances whose file does not have the user " + newest
                            + " will lose their access. Retire the old credentials?"),
                    "Only the credentials of the user " + newest + " are valid now.");
        }
    }

    /** Shows a plan, and carries it out. */
    private void run(List<Step> steps, Optional<String> question, String conclusion) {
        AlignedColumns plan = AlignedColumns.indented();
        steps.forEach(step -> plan.row(step.application(), step.description()));
        (CommonFlags.isJsonOutput(command.arguments()) ? command.err() : command.out())
                .print(ByteText.ofUnicode(TerminalText.lines(plan.toString())))
                .flush();
        boolean applies = !steps.isEmpty() && !command.arguments().isTrue(Confirmation.DRY_RUN.name());
        if (applies) {
            question.ifPresent(text -> Confirmation.require(command, text));
            try {
                steps.forEach(step -> step.action().run());
            } catch (RuntimeException failure) {
                cluster.warn("the plan was not completed; repeat the command to continue");
                throw failure;
            }
        }
        List<?> changes = steps.stream()
                .map(step -> Map.of("application", step.application(), "change", step.description()))
                .toList();
        cluster.print(
                () -> (applies ? conclusion : "Nothing was changed.") + "\n",
                () -> new Gson().toJsonTree(Map.of("applied", applies, "plan", changes)));
        if (store.isAuthenticationDisabled()) {
            cluster.warn("authentication is disabled, so any client has full access; see docs/operate/security.md");
        }
    }

    private Map<String, Collection<String>> summaryOf(String name) {
        Map<String, Collection<String>> summary = new LinkedHashMap<>(Map.of("users", store.usersOf(name)));
        for (Grant grant : LISTED) {
            Set<String> values = ApplicationRole.valuesOf(grant, store.permissionsOf(name));
            if (grant == Grant.CALLS) {
                values.remove(name);
            }
            summary.put(
                    grant.label(),
                    values.contains(ApplicationRole.ALL_SERVICES) ? Set.of(ApplicationRole.ALL_SERVICES) : values);
        }
        return summary;
    }

    private static String join(Collection<String> values) {
        return values.isEmpty() ? "-" : String.join(",", values);
    }

    private static JsonObject toJson(String name, Map<String, Collection<String>> fields) {
        JsonObject json = new Gson().toJsonTree(fields).getAsJsonObject();
        json.addProperty("name", name);
        return json;
    }

    private void list() {
        AlignedColumns table = AlignedColumns.withHead("NAME", "USERS", "REGISTERS", "CALLS", "SHARES", "CONFIGURES");
        JsonArray rows = new JsonArray();
        for (String name : store.names()) {
            Map<String, Collection<String>> summary = summaryOf(name);
            table.row(Stream.concat(Stream.of(name), summary.values().stream().map(AppsCommands::join))
                    .toArray(String[]::new));
            rows.add(toJson(name, summary));
        }
        cluster.print(
                () -> rows.isEmpty()
                        ? "There are no applications; to create one, run: pharos apps add NAME\n"
                        : table.toString(),
                () -> rows);
    }

    private void show(String name) {
        Map<String, Collection<String>> fields = summaryOf(store.require(name));
        AlignedColumns table = AlignedColumns.indented();
        fields.forEach((field, values) -> table.row(field, join(values)));
        JsonObject quota = store.quotaOf(name).map(Quota::toJson).orElseGet(JsonObject::new);
        table.row("quota", join(quota.entrySet().stream().map(String::valueOf).toList()));
        List<String> permissions = store.permissionsOf(name).stream()
                .map(ApplicationStore::describe)
                .toList();
        permissions.forEach(permission -> table.row(permission.split(" ", 2)));
        fields.put("permissions", permissions);
        JsonObject json = toJson(name, fields);
        json.add("quota", quota);
        cluster.print(() -> name + "\n" + table, () -> json);
    }
}
