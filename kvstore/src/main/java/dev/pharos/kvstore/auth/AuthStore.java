package dev.pharos.kvstore.auth;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.proto.authpb.UserAddOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The users and roles of the cluster (etcd: AuthStore). Changed on the apply thread, read on any thread. A change that
 * throws a {@link RequestRejectedException} has changed nothing.
 *
 * <p>Members of etcd apply the same entries, so the order of the checks, the auth revisions and the rows must match
 * etcd's exactly.
 */
public final class AuthStore {
    /** Stores the changes. They become durable together with the log entry that made them. */
    public interface AuthPersistence {
        void saveAuthEnabled(boolean isEnabled);

        void saveAuthRevision(long revision);

        void saveUser(User user);

        void deleteUser(User user);

        void saveRole(Role role);

        void deleteRole(Role role);
    }

    private final AuthPersistence rows;
    private final Map<String, User> users;
    private final Map<String, Role> roles;
    private volatile AuthState state;

    public AuthStore(AuthState start, AuthPersistence rows) {
        this.rows = rows;
        this.users = new HashMap<>(start.users());
        this.roles = new HashMap<>(start.roles());
        this.state = start;
    }

    public AuthState state() {
        return state;
    }

    public void enable() {
        if (!state.isEnabled()) {
            rejectIf(!users.containsKey(AuthState.ROOT), EtcdError.ROOT_USER_MISSING);
            rejectIf(!state.user(AuthState.ROOT).getRolesList().contains(AuthState.ROOT), EtcdError.ROOT_ROLE_MISSING);
            rows.saveAuthEnabled(true);
            state = new AuthState(true, state.revision(), users, roles);
        }
    }

    public void disable() {
        if (state.isEnabled()) {
            rows.saveAuthEnabled(false);
            rows.saveAuthRevision(state.revision() + 1);
            state = new AuthState(false, state.revision() + 1, users, roles);
        }
    }

    /**
     * Adds a user.
     *
     * @param hash not called for a user without a password
     */
    public void addUser(String name, UserAddOptions options, Supplier<ByteString> hash) {
        rejectIf(name.isEmpty(), EtcdError.USER_EMPTY);
        rejectIf(users.containsKey(name), EtcdError.USER_EXISTS);
        setPassword(User.newBuilder().setName(ByteString.copyFromUtf8(name)).setOptions(options), hash);
    }

    public void changePassword(String name, Supplier<ByteString> hash) {
        setPassword(state.user(name).toBuilder(), hash);
    }

    private void setPassword(User.Builder user, Supplier<ByteString> hash) {
        put(user.setPassword(user.getOptions().getNoPassword() ? ByteString.EMPTY : hash.get())
                .build());
        commit();
    }

    public void deleteUser(String name) {
        rejectIf(isProtected(name), EtcdError.INVALID_AUTH_MANAGEMENT);
        rows.deleteUser(state.user(name));
        users.remove(name);
        commit();
    }

    public void grantRole(String name, String role) {
        User user = state.user(name);
        rejectIf(!role.equals(AuthState.ROOT) && !roles.containsKey(role), EtcdError.ROLE_NOT_FOUND);
        if (!user.getRolesList().contains(role)) {
            setRoles(
                    user,
                    Stream.concat(user.getRolesList().stream(), Stream.of(role)).sorted(AuthState.NAME_ORDER));
            commit();
        }
    }

    public void revokeRole(String name, String role) {
        rejectIf(isProtected(name) && isProtected(role), EtcdError.INVALID_AUTH_MANAGEMENT);
        User user = state.user(name);
        rejectIf(!user.getRolesList().contains(role), EtcdError.ROLE_NOT_GRANTED);
        removeRole(user, role);
        commit();
    }

    private void removeRole(User user, String role) {
        setRoles(user, user.getRolesList().stream().filter(held -> !held.equals(role)));
    }

    private void setRoles(User user, Stream<String> held) {
        put(user.toBuilder().clearRoles().addAllRoles(held.toList()).build());
    }

    public void addRole(String name) {
        rejectIf(name.isEmpty(), EtcdError.ROLE_EMPTY);
        rejectIf(roles.containsKey(name), EtcdError.ROLE_EXISTS);
        setPermissions(name, List.of());
    }

    public void deleteRole(String name) {
        rejectIf(isProtected(name), EtcdError.INVALID_AUTH_MANAGEMENT);
        rows.deleteRole(state.role(name));
        roles.remove(name);
        for (User user : state.users().values()) {
            if (user.getRolesList().contains(name)) {
                removeRole(user, name);
            }
        }
        commit();
    }

    /**
     * Grants a permission, or changes the type of an existing one. Like etcd, it only examines the first permission
     * with the same key. A later permission with the same range is kept in addition to the new one.
     */
    public void grantPermission(String role, Permission permission) {
        rejectIf(
                permission.getKey().isEmpty()
                        || UserPermissions.rangeOf(permission).isEmpty(),
                EtcdError.INVALID_AUTH_MANAGEMENT);
        List<Permission> granted = new ArrayList<>(state.role(role).getKeyPermissionList());
        int first = granted.stream().map(Permission::getKey).toList().indexOf(permission.getKey());
        if (first >= 0 && granted.get(first).getRangeEnd().equals(permission.getRangeEnd())) {
            granted.set(first, permission);
        } else {
            granted.add(permission);
            granted.sort(Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator()));
        }
        setPermissions(role, granted);
    }

    public void revokePermission(String role, ByteString key, ByteString rangeEnd) {
        List<Permission> granted = new ArrayList<>(state.role(role).getKeyPermissionList());
        boolean wasGranted = granted.removeIf(
                each -> each.getKey().equals(key) && each.getRangeEnd().equals(rangeEnd));
        rejectIf(!wasGranted, EtcdError.PERMISSION_NOT_GRANTED);
        setPermissions(role, granted);
    }

    private void setPermissions(String name, List<Permission> granted) {
        Role role = Role.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .addAllKeyPermission(granted)
                .build();
        roles.put(name, role);
        rows.saveRole(role);
        commit();
    }

    private void put(User user) {
        users.put(user.getName().toStringUtf8(), user);
        rows.saveUser(user);
    }

    private void commit() {
        rows.saveAuthRevision(state.revision() + 1);
        state = new AuthState(state.isEnabled(), state.revision() + 1, users, roles);
    }

    private boolean isProtected(String name) {
        return state.isEnabled() && name.equals(AuthState.ROOT);
    }

    private static void rejectIf(boolean condition, EtcdError error) {
        if (condition) {
            throw new RequestRejectedException(error);
        }
    }
}
