package dev.pharos.kvstore.auth;

import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The users and roles after some log entry. Immutable: every change creates a new state, so what is cached here can't
 * be outdated.
 */
public final class AuthState {
    /** The name of the role that may do everything, and of the user that must have it. */
    public static final String ROOT = "root";

    public static final long FIRST_REVISION = 1;

    /** etcd sorts names by their UTF-8 bytes. */
    static final Comparator<String> NAME_ORDER = Comparator.comparing(Bytes::fromUtf8);

    /** The approximate memory of a user, a role or a grant besides its bytes. */
    private static final long OBJECT_BYTES = 200;

    private final boolean isEnabled;
    private final long revision;
    private final Map<String, User> users;
    private final Map<String, Role> roles;
    private final Map<String, UserPermissions> permissions = new ConcurrentHashMap<>();

    private final Map<String, List<KeyRange>> chargedRanges = new ConcurrentHashMap<>();

    public AuthState(boolean isEnabled, long revision, Map<String, User> users, Map<String, Role> roles) {
        this.isEnabled = isEnabled;
        this.revision = revision;
        this.users = Collections.unmodifiableMap(new HashMap<>(users));
        this.roles = Collections.unmodifiableMap(new HashMap<>(roles));
    }

    public boolean isEnabled() {
        return isEnabled;
    }

    /** Increases with every change of a user or a role, and when authentication is disabled. */
    public long revision() {
        return revision;
    }

    Map<String, User> users() {
        return users;
    }

    Map<String, Role> roles() {
        return roles;
    }

    public List<String> userNames() {
        return users.keySet().stream().sorted(NAME_ORDER).toList();
    }

    public List<String> roleNames() {
        return roles.keySet().stream().sorted(NAME_ORDER).toList();
    }

    public Optional<User> findUser(String name) {
        return Optional.ofNullable(users.get(name));
    }

    /** Returns a user, or rejects the request. */
    public User user(String name) {
        return findUser(name).orElseThrow(() -> new RequestRejectedException(EtcdError.USER_NOT_FOUND));
    }

    /** Returns a role, or rejects the request. */
    public Role role(String name) {
        return Optional.ofNullable(roles.get(name))
                .orElseThrow(() -> new RequestRejectedException(EtcdError.ROLE_NOT_FOUND));
    }

    /** Whether a user exists and still has this password hash. */
    public boolean hasPassword(String name, ByteString hash) {
        User user = users.get(name);
        return user != null && user.getPassword().equals(hash);
    }

    /** Returns what a user may do: everything while authentication is disabled, and nothing if it doesn't exist. */
    public UserPermissions permissionsOf(String name) {
        if (!isEnabled) {
            return merge(name, List.of(ROOT));
        }
        User user = users.get(name);
        return user == null
                ? merge(name, List.of())
                : permissions.computeIfAbsent(name, same -> merge(name, user.getRolesList()));
    }

    /** Returns whether a name is that of an application, regardless of its current users. */
    public boolean isApplication(String name) {
        Role role = roles.get(name);
        return role != null && ApplicationRole.isApplication(name, role.getKeyPermissionList());
    }

    /** Returns the name under which a user has its leases and its quota. The users of an application share both. */
    public String ownerName(String user) {
        return isEnabled ? permissionsOf(user).application().orElse(user) : user;
    }

    /** Returns the keys that count against the quota of a user or an application.  */
    public List<KeyRange> chargedRanges(String owner) {
        return chargedRanges.computeIfAbsent(
                owner,
                same -> isApplication(owner)
                        ? merge(owner, List.of(owner)).writableRanges().stream()
                                .filter(range -> !ApplicationRole.isShared(owner, range))
                                .toList()
                        : permissionsOf(owner).writableRanges());
    }

    /** The role root can be granted without having been added. */
    private UserPermissions merge(String user, List<String> roleNames) {
        return new UserPermissions(
                user,
                roleNames.stream()
                        .map(name -> roles.getOrDefault(
                                name,
                                Role.newBuilder()
                                        .setName(ByteString.copyFromUtf8(name))
                                        .build()))
                        .toList());
    }

    /** Returns about how much heap all users and roles take. */
    public long heapBytes() {
        return users.values().stream()
                        .mapToLong(user -> user.getSerializedSize() + OBJECT_BYTES * (1 + user.getRolesCount()))
                        .sum()
                + roles.values().stream()
                        .mapToLong(role -> role.getSerializedSize() + OBJECT_BYTES * (1 + role.getKeyPermissionCount()))
                        .sum();
    }
}
