package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2JsonObject;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.cli.etcd.v2.client.V2Response;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.PasswordPrompt;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.JsonText;
import java.util.ArrayList;
import java.util.List;

/** The v2 commands for users and roles, and those that turn authentication on and off. */
final class V2AuthCommands {
    private static final String ENABLE = "/v2/auth/enable";
    private static final String USERS = "/v2/auth/users";
    private static final String ROLES = "/v2/auth/roles";
    private static final String NO_ARGUMENTS = "No arguments accepted";
    private static final String NEW_PASSWORD = "New password: ";

    private final V2Context context;
    private final ParsedArguments arguments;
    private final OutputBuffer out;

    V2AuthCommands(V2Context context) {
        this.context = context;
        this.arguments = context.arguments();
        this.out = context.out();
    }

    /** @throws V2CallException if a request fails */
    void run(String command) throws InterruptedException {
        switch (command) {
            case "auth enable" -> switchAuthentication("PUT", "Enabled");
            case "auth disable" -> switchAuthentication("DELETE", "Disabled");
            case "user add" -> addUser();
            case "user get" -> getUser();
            case "user list" -> list(USERS, "users", "user");
            case "user remove" -> remove(USERS, "User", userName());
            case "user grant" -> changeRoles("grant");
            case "user revoke" -> changeRoles("revoke");
            case "user passwd" -> changePassword();
            case "role add" -> addRole();
            case "role get" -> getRole();
            case "role list" -> list(ROLES, "roles", "role");
            case "role remove" -> remove(ROLES, "Role", roleName());
            case "role grant" -> changePermissions("grant");
            case "role revoke" -> changePermissions("revoke");
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
    }

    private String userName() {
        return context.positional(1, "Please provide a username").get(0);
    }

    private String roleName() {
        return context.positional(1, "Please provide a role name").get(0);
    }

    private V2Response send(String method, String path) throws InterruptedException {
        return context.send(new V2Request(method, path));
    }

    /** Closes the object, and sends it as the new state of a user or a role. */
    private void put(String path, JsonText body) throws InterruptedException {
        context.send(new V2Request("PUT", path).json(body.close('}').toString()))
                .requireSuccess();
    }

    private static JsonText object(String field, String name) {
        return new JsonText().open('{').name(field).string(name);
    }

    private static void appendArray(JsonText json, String field, List<String> elements) {
        json.name(field).open('[');
        elements.forEach(json::string);
        json.close(']');
    }

    private void switchAuthentication(String method, String state) throws InterruptedException {
        context.positional(0, NO_ARGUMENTS);
        send(method, ENABLE).requireSuccess();
        out.line("Authentication " + state);
    }

    private void list(String path, String array, String field) throws InterruptedException {
        context.positional(0, NO_ARGUMENTS);
        names(send("GET", path).json(), array, field).forEach(out::line);
    }

    /** The names in an array. Servers before 2.3 list the names themselves, later ones objects with this field. */
    private static List<String> names(V2JsonObject json, String array, String field) {
        List<String> names = new ArrayList<>(json.strings(array));
        json.objects(array).forEach(each -> names.add(each.string(field)));
        return names;
    }

    private void remove(String path, String kind, String name) throws InterruptedException {
        send("DELETE", path + "/" + name).requireSuccess();
        out.line(kind + " " + name + " removed");
    }

    private void addUser() throws InterruptedException {
        String given = userName();
        int colon = given.indexOf(':');
        String name = colon < 0 ? given : given.substring(0, colon);
        putPassword(name, colon < 0 ? askForPassword() : given.substring(colon + 1));
        out.line("User " + name + " created");
    }

    private void changePassword() throws InterruptedException {
        putPassword(userName(), askForPassword());
        out.line("Password updated");
    }

    private String askForPassword() throws InterruptedException {
        // The password of --username is asked for first.
        context.client();
        return PasswordPrompt.ask(context.command(), NEW_PASSWORD);
    }

    private void putPassword(String name, String password) throws InterruptedException {
        put(USERS + "/" + name, object("user", name).name("password").string(password));
    }

    private void getUser() throws InterruptedException {
        V2JsonObject user = send("GET", USERS + "/" + userName()).json();
        out.line("User: " + user.string("user")).line("Roles: " + String.join(" ", names(user, "roles", "role")));
    }

    private void changeRoles(String change) throws InterruptedException {
        List<String> roles = arguments.strings("roles");
        if (roles.isEmpty()) {
            throw ExitException.error("No roles specified; please use `--roles`");
        }
        String name = userName();
        JsonText body = object("user", name);
        appendArray(body, change, roles);
        put(USERS + "/" + name, body);
        out.line("User " + name + " updated");
    }

    private void addRole() throws InterruptedException {
        String name = roleName();
        if (send("GET", ROLES + "/" + name).isSuccess()) {
            throw ExitException.error("Role " + name + " already exists");
        }
        put(ROLES + "/" + name, object("role", name));
        out.line("Role " + name + " created");
    }

    private void getRole() throws InterruptedException {
        V2JsonObject role = send("GET", ROLES + "/" + roleName()).json();
        out.line("Role: " + role.string("role")).line("KV Read:");
        paths(role, "read").forEach(path -> out.line("\t" + path));
        out.line("KV Write:");
        paths(role, "write").forEach(path -> out.line("\t" + path));
    }

    private static List<String> paths(V2JsonObject role, String access) {
        return role.object("permissions")
                .flatMap(permissions -> permissions.object("kv"))
                .map(keys -> keys.strings(access))
                .orElse(List.of());
    }

    private void changePermissions(String change) throws InterruptedException {
        String path = arguments.string("path");
        if (path.isEmpty()) {
            throw ExitException.error("No path specified; please use `--path`");
        }
        if (!V2Request.canonicalPath(path).equals(path)) {
            throw ExitException.error("Not canonical path; please use `--path=" + V2Request.canonicalPath(path) + "`");
        }
        boolean reads = arguments.isTrue("read");
        boolean writes = arguments.isTrue("write");
        boolean doesBoth = arguments.isTrue("readwrite") || arguments.isTrue("rw");
        if ((reads ? 1 : 0) + (writes ? 1 : 0) + (doesBoth ? 1 : 0) != 1) {
            throw ExitException.error("Please specify exactly one of --read, --write or --readwrite");
        }
        String name = roleName();
        // A PUT may create a role that is missing.
        send("GET", ROLES + "/" + name).requireSuccess();
        JsonText body = object("role", name).name(change).open('{').name("kv").open('{');
        appendArray(body, "read", writes ? List.of() : List.of(path));
        appendArray(body, "write", reads ? List.of() : List.of(path));
        put(ROLES + "/" + name, body.close('}').close('}'));
        out.line("Role " + name + " updated");
    }
}
