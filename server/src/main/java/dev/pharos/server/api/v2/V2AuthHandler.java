package dev.pharos.server.api.v2;

import com.google.common.collect.Lists;
import com.google.gson.JsonNull;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.v2.V2Api.V2HttpException;
import dev.pharos.server.api.v2.V2UserStore.Permissions;
import dev.pharos.server.api.v2.V2UserStore.Role;
import dev.pharos.server.api.v2.V2UserStore.User;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.security.Authenticator;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Handles {@code /v2/auth}, with etcd's messages. Requests run one after the other, on a thread that may block. */
final class V2AuthHandler implements V2Api.Handler, AutoCloseable {

    private static final int MAX_WAITING = 64;

    private final V2UserStore store;
    private final Authenticator authenticator;
    private final ExecutorService thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            new DefaultThreadFactory("v2-auth", true));

    V2AuthHandler(V2UserStore store, Authenticator authenticator) {
        this.store = store;
        this.authenticator = authenticator;
    }

    @Override
    public void handle(V2Call call, byte[] body) {
        List<String> path = call.pathBelowRoute();
        if (path.equals(List.of("enable")) && call.head().isGet()) {
            call.login().requireUser();
            call.respond(200, JsonBuilder.object("enabled", store.isEnabled()));
            return;
        }
        call.login().requireRoot();
        Principal principal = call.principal();
        call.await(CompletableFuture.supplyAsync(() -> execute(call, principal, path, body), thread), call::respond);
    }

    private CompleteHttpResponse execute(V2Call call, Principal principal, List<String> path, byte[] body) {
        String method = call.head().method();
        if (!method.equals("GET")) {
            store.catchUp();
            call.login().requireRoot();
        }
        if (path.equals(List.of("enable"))) {
            return method.equals("PUT") ? enable(principal) : disable(principal);
        }
        if (path.isEmpty() || !Set.of("users", "roles").contains(path.get(0))) {
            return CompleteHttpResponse.notFound();
        }
        boolean isForUsers = path.get(0).equals("users");
        if (path.size() == 1 && !method.equals("GET")) {
            return CompleteHttpResponse.methodNotAllowed("GET");
        }
        if (path.size() == 1) {
            return json(200, isForUsers ? listUsers() : listRoles());
        }
        String name = path.get(1);
        if (path.size() > 2 || name.equals(".") || name.equals("..")) {
            throw new V2HttpException(400, "Invalid path");
        }
        return switch (method) {
            case "GET" ->
                json(200, isForUsers ? getUser(name) : requireRole(name).toJson());
            case "PUT" ->
                isForUsers
                        ? putUser(principal, name, V2JsonFields.parse(body))
                        : putRole(principal, name, V2JsonFields.parse(body));
            default -> isForUsers ? deleteUser(principal, name) : deleteRole(principal, name);
        };
    }

    private CompleteHttpResponse enable(Principal principal) {
        rejectIf(store.isEnabled(), 409, "already enabled");
        rejectIf(store.findUser(V2UserStore.ROOT).isEmpty(), 409, "No root user available, please create one");
        if (store.findRole(V2UserStore.GUEST).isEmpty()) {
            store.create(principal, new Role(V2UserStore.GUEST, V2UserStore.EVERYTHING));
        }
        store.setEnabled(principal, true);
        return done();
    }

    private CompleteHttpResponse disable(Principal principal) {
        rejectIf(!store.isEnabled(), 409, "already disabled");
        store.setEnabled(principal, false);
        return done();
    }

    private JsonBuilder listUsers() {
        List<JsonBuilder> users = new ArrayList<>();
        long bytes = 0;
        for (User user : store.users()) {
            JsonBuilder json = withRoles(user);
            bytes += json.toString().length();
            V2UserStore.requireListable(bytes);
            users.add(json);
        }
        return JsonBuilder.object("users", users.isEmpty() ? JsonNull.INSTANCE : users);
    }

    private JsonBuilder getUser(String name) {
        User user = store.findUser(name).orElseThrow(() -> missing("User", name));
        user.allRoles().forEach(this::requireRole);
        return withRoles(user);
    }

    private JsonBuilder withRoles(User user) {
        List<JsonBuilder> roles = new ArrayList<>();
        long bytes = 0;
        for (String name : user.allRoles()) {
            Optional<JsonBuilder> role = store.findRole(name).map(Role::toJson);
            bytes += role.toString().length();
            V2UserStore.requireListable(bytes);
            role.ifPresent(roles::add);
        }
        JsonBuilder json = JsonBuilder.object("user", user.name());
        return roles.isEmpty() ? json : json.with("roles", roles);
    }

    private CompleteHttpResponse putUser(Principal principal, String name, V2JsonFields request) {
        if (!request.string("user").equals(name)) {
            throw new V2HttpException(400, "User JSON name does not match the name in the URL");
        }
        boolean changesRoles = !request.strings("grant").isEmpty()
                || !request.strings("revoke").isEmpty();
        boolean hasRoles = !request.strings("roles").isEmpty();
        if (changesRoles && hasRoles) {
            throw new V2HttpException(400, "User JSON contains both roles and grant/revoke");
        }
        boolean exists = store.findUser(name).isPresent();
        if (changesRoles || (exists && !hasRoles)) {
            Optional<User> changed = store.updateUser(principal, name, old -> changed(old, request));
            return json(200, changed.orElseThrow(() -> missing("User", name)).toJson());
        }
        rejectIf(request.string("password").isEmpty(), 400, "Cannot create user " + name + " with an empty password");
        rejectIf(exists, 409, "User " + name + " already exists.");
        User user = new User(name, hash(request.string("password")), request.stringsOrNull("roles")).withImpliedRoles();
        store.create(principal, user);
        // etcd answers with 200 if the new user has roles.
        return json(hasRoles ? 200 : 201, user.toJson());
    }

    private User changed(User old, V2JsonFields request) {
        Set<String> roles = new TreeSet<>(old.allRoles());
        for (String role : request.strings("grant")) {
            rejectIf(!roles.add(role), 409, "Granting duplicate role " + role + " for user " + old.name());
        }
        for (String role : request.strings("revoke")) {
            rejectIf(!roles.remove(role), 409, "Revoking ungranted role " + role + " for user " + old.name());
        }
        String password = request.string("password");
        User user = new User(old.name(), password.isEmpty() ? old.passwordHash() : hash(password), List.copyOf(roles));
        rejectIf(user.equals(old), 400, "User not updated. Use grant/revoke/password to update the user.");
        return user;
    }

    private String hash(String password) {
        return authenticator
                .bcrypt(ByteString.copyFromUtf8(password))
                .toCompletableFuture()
                .join()
                .toStringUtf8();
    }

    private CompleteHttpResponse deleteUser(Principal principal, String name) {
        rejectIf(
                store.isEnabled() && name.equals(V2UserStore.ROOT),
                403,
                "Cannot delete root user while auth is enabled.");
        rejectIf(!store.deleteUser(principal, name), 404, "User " + name + " does not exist");
        return done();
    }

    private JsonBuilder listRoles() {
        return JsonBuilder.object("roles", Lists.transform(store.roles(), Role::toJson));
    }

    private Role requireRole(String name) {
        return store.findRole(name).orElseThrow(() -> missing("Role", name));
    }

    private CompleteHttpResponse putRole(Principal principal, String name, V2JsonFields request) {
        if (!request.string("role").equals(name)) {
            throw new V2HttpException(400, "Role JSON name does not match the name in the URL");
        }
        Role given = new Role(name, Permissions.of(request.object("permissions")));
        Permissions grant = Permissions.of(request.object("grant"));
        Permissions revoke = Permissions.of(request.object("revoke"));
        boolean isUpdate = !grant.isEmpty() || !revoke.isEmpty();
        if (isUpdate && !given.permissions().isEmpty()) {
            throw new V2HttpException(400, "Role JSON contains both permissions and grant/revoke");
        }
        rejectRoot(name);
        if (isUpdate) {
            Optional<Role> changed = store.updateRole(principal, name, old -> changed(old, grant, revoke));
            return json(200, changed.orElseThrow(() -> missing("Role", name)).toJson());
        }
        rejectIf(store.findRole(name).isPresent(), 409, "Role " + name + " already exists.");
        store.create(principal, given);
        return json(201, given.toJson());
    }

    private static Role changed(Role old, Permissions grant, Permissions revoke) {
        Permissions permissions = new Permissions(
                changed(Access.READ, old.permissions(), grant, revoke),
                changed(Access.WRITE, old.permissions(), grant, revoke));
        rejectIf(permissions.equals(old.permissions()), 400, "Role not updated. Use grant/revoke to update the role.");
        return new Role(old.name(), permissions);
    }

    private static List<String> changed(Access access, Permissions old, Permissions grant, Permissions revoke) {
        Set<String> patterns = new TreeSet<>(old.patterns(access));
        for (String pattern : grant.patterns(access)) {
            rejectIf(!patterns.add(pattern), 409, "Granting duplicate " + access.verb() + " permission " + pattern);
        }
        revoke.patterns(access).forEach(patterns::remove);
        return List.copyOf(patterns);
    }

    private CompleteHttpResponse deleteRole(Principal principal, String name) {
        rejectRoot(name);
        rejectIf(!store.deleteRole(principal, name), 404, "Role " + name + " doesn't exist.");
        return done();
    }

    private static void rejectRoot(String role) {
        rejectIf(role.equals(V2UserStore.ROOT), 403, "Cannot modify role root: is root role.");
    }

    private static void rejectIf(boolean condition, int status, String message) {
        if (condition) {
            throw new V2HttpException(status, "auth: " + message);
        }
    }

    private static V2HttpException missing(String kind, String name) {
        return new V2HttpException(404, "auth: " + kind + " " + name + " does not exist.");
    }

    private static CompleteHttpResponse json(int status, JsonBuilder body) {
        return CompleteHttpResponse.json(status, body + "\n");
    }

    private static CompleteHttpResponse done() {
        return CompleteHttpResponse.json(200, "");
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
