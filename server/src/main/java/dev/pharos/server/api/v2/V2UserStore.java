package dev.pharos.server.api.v2;

import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.operations.V2Operations;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2Listing;
import dev.pharos.kvstore.v2store.V2Node;
import dev.pharos.kvstore.v2store.V2Path;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.v2.V2Api.V2HttpException;
import dev.pharos.wire.proto.etcdserverpb.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles of the v2 API. As in etcd, they are JSON values in a part of the v2 tree that clients can't
 * address. Thread-safe; the methods that change something block until the change is applied.
 */
final class V2UserStore {

    static final String ROOT = "root";

    /** The role of clients without credentials. */
    static final String GUEST = "guest";

    static final Permissions EVERYTHING = new Permissions(List.of("/*"), List.of("/*"));

    private static final V2Path ENABLED = V2Path.AUTH_ENABLED;
    private static final V2Path USERS = V2Path.AUTH.resolve("users");
    private static final V2Path ROLES = V2Path.AUTH.resolve("roles");

    /** Limits for what is read into memory. They apply to each user and role, and to each of the two lists. */
    private static final int MAX_VALUE_BYTES = 64 * 1024;

    private static final int MAX_LIST_BYTES = 4 << 20;

    /** In these records, a list is null where etcd's JSON has null. */
    record User(String name, String passwordHash, @Nullable List<String> roles) {

        /** The user root always has the role root, even after it was revoked. */
        User withImpliedRoles() {
            return name.equals(ROOT) && !allRoles().contains(ROOT)
                    ? new User(
                            name,
                            passwordHash,
                            Stream.concat(allRoles().stream(), Stream.of(ROOT)).toList())
                    : this;
        }

        List<String> allRoles() {
            return Objects.requireNonNullElse(roles, List.of());
        }

        /** Without the password. */
        JsonBuilder toJson() {
            return JsonBuilder.object("user", name).with("roles", V2JsonFields.array(roles));
        }
    }

    /** Paths, or prefixes that end with an asterisk. */
    record Permissions(
            @Nullable List<String> read, @Nullable List<String> write) {

        static Permissions of(V2JsonFields json) {
            V2JsonFields keys = json.object("kv");
            return new Permissions(keys.stringsOrNull("read"), keys.stringsOrNull("write"));
        }

        List<String> patterns(Access access) {
            return Objects.requireNonNullElse(access == Access.READ ? read : write, List.of());
        }

        boolean isEmpty() {
            return patterns(Access.READ).isEmpty() && patterns(Access.WRITE).isEmpty();
        }
    }

    record Role(String name, Permissions permissions) {

        JsonBuilder toJson() {
            JsonBuilder keys = JsonBuilder.object("read", V2JsonFields.array(permissions.read()))
                    .with("write", V2JsonFields.array(permissions.write()));
            return JsonBuilder.object("role", name).with("permissions", JsonBuilder.object("kv", keys));
        }
    }

    private final V2Operations operations;

    V2UserStore(V2Operations operations) {
        this.operations = operations;
    }

    /** Blocks until this member has all changes that were acknowledged before. */
    void catchUp() {
        operations.member().reads().confirm().join();
    }

    boolean isEnabled() {
        return operations.store().isAuthEnabled();
    }

    Optional<User> findUser(String name) {
        return find(USERS, name).map(V2UserStore::user);
    }

    Optional<Role> findRole(String name) {
        return name.equals(ROOT)
                ? Optional.of(new Role(ROOT, EVERYTHING))
                : find(ROLES, name).map(V2UserStore::role);
    }

    private Optional<V2Node> find(V2Path directory, String name) {
        return operations
                .store()
                .find(directory.resolve(name))
                .filter(node -> !node.isDirectory() && node.path().name().equals(name));
    }

    private static User user(V2Node node) {
        V2JsonFields json = V2JsonFields.parse(node.value().toByteArray());
        return new User(node.path().name(), json.string("password"), json.stringsOrNull("roles")).withImpliedRoles();
    }

    private static Role role(V2Node node) {
        V2JsonFields json = V2JsonFields.parse(node.value().toByteArray());
        return new Role(node.path().name(), Permissions.of(json.object("permissions")));
    }

    List<User> users() {
        return list(USERS).stream().map(V2UserStore::user).toList();
    }

    List<Role> roles() {
        List<Role> roles = new ArrayList<>(List.of(new Role(ROOT, EVERYTHING)));
        list(ROLES).forEach(node -> roles.add(role(node)));
        roles.sort(Comparator.comparing(Role::name));
        return roles;
    }

    private List<V2Node> list(V2Path directory) {
        if (operations.store().find(directory).isEmpty()) {
            return List.of();
        }
        try (V2Listing listing = operations.store().list(directory, V2Listing.Scope.CHILDREN)) {
            List<V2Node> nodes = listing.nextPage(MAX_LIST_BYTES);
            if (!listing.isComplete()) {
                throw tooManyToList();
            }
            return nodes;
        }
    }

    static void requireListable(long bytes) {
        if (bytes > MAX_LIST_BYTES) {
            throw tooManyToList();
        }
    }

    private static V2HttpException tooManyToList() {
        return new V2HttpException(500, "auth: too many users or roles to list; request them individually by name");
    }

    void create(Principal principal, User user) {
        put(principal, USERS.resolve(user.name()), stored(user), Optional.empty());
    }

    void create(Principal principal, Role role) {
        put(principal, ROLES.resolve(role.name()), role.toJson().toString(), Optional.empty());
    }

    /** Returns the changed user; empty if there is no such user. */
    Optional<User> updateUser(Principal principal, String name, UnaryOperator<User> change) {
        return find(USERS, name).map(old -> {
            User changed = change.apply(user(old));
            put(principal, old.path(), stored(changed), Optional.of(old));
            return changed;
        });
    }

    Optional<Role> updateRole(Principal principal, String name, UnaryOperator<Role> change) {
        return find(ROLES, name).map(old -> {
            Role changed = change.apply(role(old));
            put(principal, old.path(), changed.toJson().toString(), Optional.of(old));
            return changed;
        });
    }

    private static String stored(User user) {
        return user.toJson().with("password", user.passwordHash()).toString();
    }

    /** Returns whether the user existed. */
    boolean deleteUser(Principal principal, String name) {
        return delete(principal, USERS.resolve(name));
    }

    boolean deleteRole(Principal principal, String name) {
        return delete(principal, ROLES.resolve(name));
    }

    private boolean delete(Principal principal, V2Path path) {
        createDirectories(principal);
        return write(principal, request("DELETE", path));
    }

    void setEnabled(Principal principal, boolean isEnabled) {
        put(principal, ENABLED, Boolean.toString(isEnabled), operations.store().find(ENABLED));
    }

    /** Writes a value unless another request has changed it since it was read. */
    private void put(Principal principal, V2Path path, String value, Optional<V2Node> old) {
        if (value.length() > MAX_VALUE_BYTES) {
            throw new V2HttpException(400, "auth: a user or role must not exceed " + MAX_VALUE_BYTES + " bytes");
        }
        createDirectories(principal);
        Request.Builder request = request("PUT", path).setVal(value).setPrevExist(old.isPresent());
        old.ifPresent(node -> request.setPrevIndex(node.modifiedIndex()));
        if (!write(principal, request)) {
            throw new V2HttpException(409, "auth: " + path.name() + " was modified concurrently; retry the request");
        }
    }

    /** Creates what etcd creates before its first change. */
    private void createDirectories(Principal principal) {
        if (operations.store().find(ENABLED).isEmpty()) {
            for (V2Path directory : List.of(V2Path.AUTH, USERS, ROLES)) {
                write(principal, request("PUT", directory).setDir(true).setPrevExist(false));
            }
            write(principal, request("PUT", ENABLED).setVal("false").setPrevExist(false));
        }
    }

    private static Request.Builder request(String method, V2Path path) {
        return Request.newBuilder().setMethod(method).setPathBytes(path.toBytes());
    }

    /** Returns false if the tree has rejected the request. */
    private boolean write(Principal principal, Request.Builder request) {
        try {
            operations.write(principal, request).join();
            return true;
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof V2Exception) {
                return false;
            }
            throw failed;
        }
    }
}
