package dev.pharos.cli.pharos.services;

import static dev.pharos.client.internal.Futures.getResponse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.NewPassword;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.authpb.UserAddOptions;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** {@code grant}: creates the user and the role of a service. It only adds, so it is idempotent. */
public final class GrantServiceCommand implements Command {
    private static final String SUMMARY = """
            Creates the user and the role of a service, with the minimum permissions
            The user may register SERVICE and call each OTHER. Requires the role root. Repeat it to add permissions.""";

    private static final String PASSWORD_FILE = "new-password-file";

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "grant",
                "SERVICE [--calls OTHER...]",
                SUMMARY,
                Flag.strings("calls", "", "services that this service calls"),
                Flag.strings("sites", "", "other sites in which it may call those services"),
                Flag.strings("keys", "", "prefixes that the service may read and write, such as locks/orders/"),
                Flag.strings(
                        "reads", "", "prefixes that it may read, such as config/database, or discovery/ for agents"),
                Flag.bool("config", "allow reading its own and the shared configuration, and reporting its version"),
                Flag.string(PASSWORD_FILE, "", "file with the new user's password; generated if it is missing"),
                Flag.bool("no-password", "allow login only with a certificate whose CN is the service name"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> calls = values(command, "calls");
        List<String> positional = ServicesContext.positional(command, 1, calls.isEmpty() ? 1 : Integer.MAX_VALUE);
        String name = positional.get(0);
        calls.addAll(positional.subList(1, positional.size()));
        if (name.equals("root")) {
            throw ExitException.badArguments(
                    "the name root is reserved for the administrator; choose another service name");
        }
        if (command.arguments().isTrue("no-password") && command.arguments().isSet(PASSWORD_FILE)) {
            throw ExitException.badArguments("--no-password and --" + PASSWORD_FILE + " are mutually exclusive");
        }
        try (ServicesContext context = ServicesContext.open(command)) {
            Map<String, Permission.Type> grants =
                    ExitException.checkingArguments(() -> grants(command, context.keys(), name, calls));
            AuthRpc auth = context.client().rpc().auth();
            List<Permission> permissions = createRole(auth, name, grants, context.timeout());
            Optional<String> password = createUser(command, context, name);
            try {
                getResponse(auth.grantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(name)
                                .setRole(name)
                                .build(),
                        context.timeout()));
            } catch (CallFailedException failure) {
                password.ifPresent(secret -> context.warn(
                        "the user " + name + " has the password " + secret + ", but no role yet; repeat the command"));
                throw failure;
            }
            context.print(() -> text(name, permissions, password), () -> json(name, permissions, password));
            if (!getResponse(auth.status(AuthStatusRequest.getDefaultInstance(), context.timeout()))
                    .getEnabled()) {
                context.warn("authentication is disabled, so any client has full access; see docs/operate/security.md");
            }
        }
    }

    private static List<String> values(RunningCommand command, String flag) {
        List<String> values = new ArrayList<>(command.arguments().strings(flag));
        if (values.contains("")) {
            throw ExitException.badArguments("--" + flag + " has an empty value");
        }
        values.replaceAll(ByteText::toUnicode);
        return values;
    }

    /** Returns the type of permission for each prefix. */
    private static Map<String, Permission.Type> grants(
            RunningCommand command, DiscoveryKeys keys, String name, List<String> calls) {
        Map<String, Permission.Type> grants = new TreeMap<>();
        grants.put(keys.servicePrefix(name), Permission.Type.READ);
        grants.put(keys.consumerAckPrefix(name), Permission.Type.READ);
        calls.forEach(other -> grants.put(keys.servicePrefix(other), Permission.Type.READ));
        for (String site : values(command, "sites")) {
            DiscoveryKeys copy = new SiteKeys(site).copyOf(keys);
            calls.forEach(other -> grants.put(copy.servicePrefix(other), Permission.Type.READ));
        }
        values(command, "reads").forEach(prefix -> grants.put(prefix, Permission.Type.READ));
        if (grants.keySet().stream().anyMatch(prefix -> prefix.startsWith(SiteKeys.COPIES))) {
            grants.put(SiteKeys.LINKS, Permission.Type.READ);
        }
        grants.put(keys.typePrefix(name, DiscoveryKeys.KeyType.INSTANCE), Permission.Type.READWRITE);
        calls.forEach(other -> grants.put(keys.consumerAckPrefix(other), Permission.Type.READWRITE));
        if (command.arguments().isTrue("config")) {
            grants.put(ConfigKeys.DEFAULT.prefix() + ConfigKeys.SHARED_APPLICATION, Permission.Type.READ);
            grants.put(ConfigKeys.DEFAULT.prefix() + name, Permission.Type.READ);
            grants.put(ConfigKeys.DEFAULT.reports(name), Permission.Type.READWRITE);
        }
        values(command, "keys").forEach(prefix -> grants.put(prefix, Permission.Type.READWRITE));
        return grants;
    }

    /** Returns all permissions of the role. */
    private static List<Permission> createRole(
            AuthRpc auth, String name, Map<String, Permission.Type> grants, Duration timeout)
            throws InterruptedException {
        succeeds(auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), timeout), EtcdError.ROLE_EXISTS);
        AuthRoleGetRequest role = AuthRoleGetRequest.newBuilder().setRole(name).build();
        List<Permission> before = getResponse(auth.role(role, timeout)).getPermList();
        for (Map.Entry<String, Permission.Type> grant : grants.entrySet()) {
            KeyRange range = KeyRange.prefix(Bytes.fromUtf8(grant.getKey()));
            Permission wanted = Permission.newBuilder()
                    .setPermType(grant.getValue())
                    .setKey(range.key().toByteString())
                    .setRangeEnd(range.rangeEnd().toByteString())
                    .build();
            // A grant replaces the one for the same keys, and each change makes all JWTs invalid.
            if (!before.contains(wanted)
                    && !before.contains(wanted.toBuilder()
                            .setPermType(Permission.Type.READWRITE)
                            .build())) {
                getResponse(auth.grantPermission(
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName(name)
                                .setPerm(wanted)
                                .build(),
                        timeout));
            }
        }
        return getResponse(auth.role(role, timeout)).getPermList();
    }

    /**
     * Returns the password, if the user is new and the password is not in a file. An existing user keeps its password.
     */
    private static Optional<String> createUser(RunningCommand command, ServicesContext context, String name)
            throws InterruptedException {
        AuthRpc auth = context.client().rpc().auth();
        Optional<String> shown = Optional.empty();
        if (succeeds(
                auth.user(AuthUserGetRequest.newBuilder().setName(name).build(), context.timeout()),
                EtcdError.USER_NOT_FOUND)) {
            context.warn(
                    "the user " + name + " exists and keeps its password; to change it: etcdctl user passwd " + name);
        } else {
            AuthUserAddRequest.Builder user = AuthUserAddRequest.newBuilder().setName(name);
            Optional<String> file = command.arguments().optionalString(PASSWORD_FILE);
            if (command.arguments().isTrue("no-password")) {
                user.setOptions(UserAddOptions.newBuilder().setNoPassword(true));
            } else {
                user.setPassword(file.map(RawProcessArguments::path)
                        .map(NewPassword::inFile)
                        .orElseGet(NewPassword::random));
                shown = Optional.of(user.getPassword()).filter(password -> file.isEmpty());
            }
            getResponse(auth.addUser(user.build(), context.timeout()));
        }
        return shown;
    }

    /** Returns false if the call fails with this error. */
    private static boolean succeeds(CompletableFuture<?> call, EtcdError expected) throws InterruptedException {
        try {
            getResponse(call);
            return true;
        } catch (CallFailedException failure) {
            if (!failure.is(expected)) {
                throw failure;
            }
            return false;
        }
    }

    private static String text(String name, List<Permission> permissions, Optional<String> password) {
        AlignedColumns rows = AlignedColumns.indented();
        permissions.forEach(
                permission -> rows.row(type(permission), permission.getKey().toStringUtf8()));
        return "The user " + name + " has the role " + name + ", with these permissions:\n" + rows
                + password.map(secret -> "Password (shown only once): " + secret + "\n")
                        .orElse("");
    }

    private static JsonElement json(String name, List<Permission> permissions, Optional<String> password) {
        JsonObject grants = new JsonObject();
        permissions.forEach(permission -> grants.addProperty(permission.getKey().toStringUtf8(), type(permission)));
        JsonObject json = new JsonObject();
        json.addProperty("user", name);
        json.addProperty("role", name);
        json.add("grants", grants);
        password.ifPresent(secret -> json.addProperty("password", secret));
        return json;
    }

    private static String type(Permission permission) {
        return permission.getPermType().name().toLowerCase(Locale.ROOT);
    }
}
