package dev.pharos.server.api.console.page;

import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.UserPermissions;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The page of users and roles. As with the calls of the API, a user without the role root only sees its own. */
final class AccessPage {
    private static final int MAX_ENTRIES = 500;

    private final PageRequest request;
    private final AuthState auth;
    private final Set<String> roleNames;

    private AccessPage(PageRequest request, AuthState auth) {
        this.request = request;
        this.auth = auth;
        this.roleNames = new LinkedHashSet<>(auth.roleNames());
    }

    static JsonBuilder render(PageRequest request) {
        return request.cluster()
                .map(cluster -> new AccessPage(request, cluster.auth()).render())
                .orElseGet(() -> new JsonBuilder().with("isKnown", false));
    }

    private JsonBuilder render() {
        Viewer viewer = request.viewer();
        Optional<User> self = findUser(viewer.user());
        List<String> users = matching(
                viewer.isRoot()
                        ? auth.userNames()
                        : self.map(user -> viewer.user()).stream().toList());
        List<String> roles = matching(
                viewer.isRoot()
                        ? List.copyOf(roleNames)
                        : roleNames.stream()
                                .filter(self.orElse(User.getDefaultInstance()).getRolesList()::contains)
                                .toList());
        List<JsonBuilder> shownUsers = describeAll(users, this::describeUser);
        List<JsonBuilder> shownRoles = describeAll(roles, this::describeRole);
        return new JsonBuilder()
                .with("isKnown", true)
                .with("isEnabled", auth.isEnabled())
                .with("users", shownUsers)
                .with("roles", shownRoles)
                .with("isIncomplete", shownUsers.size() < users.size() || shownRoles.size() < roles.size())
                .with("check", check());
    }

    /** An earlier user with the viewer's name, but another password, may have been a different person. */
    private Optional<User> findUser(String name) {
        AuthState now = request.member().auth();
        return auth.findUser(name)
                .filter(user -> request.viewer().isRoot()
                        || now.findUser(name).map(User::getPassword).equals(Optional.of(user.getPassword())));
    }

    private List<String> matching(List<String> names) {
        return names.stream()
                .filter(name -> name.contains(request.text("filter")))
                .toList();
    }

    private List<JsonBuilder> describeAll(List<String> names, Function<String, JsonBuilder> describe) {
        List<JsonBuilder> described = new ArrayList<>();
        for (int i = 0; i < Math.min(names.size(), MAX_ENTRIES) && !request.isFull(); i++) {
            described.add(describe.apply(names.get(i)).with("name", request.counted(names.get(i))));
        }
        return described;
    }

    private JsonBuilder describeUser(String name) {
        User user = auth.user(name);
        List<String> roles = user.getRolesList().stream().map(request::counted).toList();
        return JsonBuilder.object("roles", roles)
                .with("hasPassword", !user.getOptions().getNoPassword());
    }

    private JsonBuilder describeRole(String name) {
        Role role = auth.role(name);
        List<JsonBuilder> shown = role.getKeyPermissionList().stream()
                .limit(MAX_ENTRIES)
                .takeWhile(each -> !request.isFull())
                .map(this::describe)
                .toList();
        return JsonBuilder.object("permissionCount", role.getKeyPermissionCount())
                .with("permissions", shown);
    }

    private JsonBuilder describe(Permission permission) {
        Bytes key = Bytes.fromByteString(permission.getKey());
        Bytes end = Bytes.fromByteString(permission.getRangeEnd());
        return new JsonBuilder()
                .with("type", permission.getPermType().name())
                .with("key", request.show(key))
                .with("rangeEnd", request.show(end))
                .with("isPrefix", end.equals(KeyRange.prefixEnd(key)));
    }

    /** Answers "may this user read and write this key", with the roles that allow it. */
    private Optional<JsonBuilder> check() {
        String name = request.text("user");
        Bytes key = request.key("key");
        if (name.isEmpty() || key.isEmpty()) {
            return Optional.empty();
        }
        if (!request.viewer().isRoot() && !name.equals(request.viewer().user())) {
            throw new PageException(403, "checking the permissions of another user requires the root role");
        }
        Optional<User> user = findUser(name);
        JsonBuilder json = new JsonBuilder().with("userExists", user.isPresent());
        for (Access access : Access.values()) {
            List<String> granting = user.orElse(User.getDefaultInstance()).getRolesList().stream()
                    .filter(role -> grants(role, access, key))
                    .toList();
            json.with(access.verb(), granting);
        }
        return Optional.of(json);
    }

    /** A user can have the role root even if no such role has been added. */
    private boolean grants(String role, Access access, Bytes key) {
        return role.equals(AuthState.ROOT)
                || (roleNames.contains(role)
                        && new UserPermissions("", List.of(auth.role(role))).allows(access, KeyRange.single(key)));
    }
}
