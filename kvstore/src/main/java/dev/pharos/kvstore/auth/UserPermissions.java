package dev.pharos.kvstore.auth;

import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.kvstore.validation.KeyRangeSet;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The keys that one user may read and write: the permissions of all its roles, merged. Immutable. */
public final class UserPermissions {
    /** Explanations travel in gRPC's trailers, which clients limit to 8 KB. */
    private static final int MAX_GRANTS_CHARS = 600;

    private static final int MAX_NAME_CHARS = 150;

    private final String user;
    private final List<Role> roles;
    private final boolean isRoot;
    private final Optional<String> application;
    private final KeyRangeSet readable;
    private final KeyRangeSet writable;

    private record KeyTest(UserPermissions permissions, Access access) implements Predicate<Bytes> {
        @Override
        public boolean test(Bytes key) {
            return permissions.allows(access, KeyRange.single(key));
        }
    }

    public UserPermissions(String user, List<Role> roles) {
        this.user = user;
        this.roles = List.copyOf(roles);
        this.isRoot =
                roles.stream().anyMatch(role -> role.getName().toStringUtf8().equals(AuthState.ROOT));
        this.application = Optional.of(ApplicationKeys.nameOfUser(user))
                .filter(name -> roles.stream()
                        .anyMatch(role -> role.getName().toStringUtf8().equals(name)
                                && ApplicationRole.isApplication(name, role.getKeyPermissionList())));
        this.readable = merge(Access.READ);
        this.writable = merge(Access.WRITE);
    }

    private KeyRangeSet merge(Access access) {
        KeyRangeSet keys = new KeyRangeSet();
        if (isRoot) {
            keys.add(KeyRange.all());
        }
        roles.stream()
                .flatMap(role -> role.getKeyPermissionList().stream())
                .filter(access::isGrantedBy)
                .forEach(permission -> keys.add(rangeOf(permission)));
        return keys;
    }

    static KeyRange rangeOf(Permission permission) {
        return KeyRange.from(permission.getKey(), permission.getRangeEnd());
    }

    public boolean isRoot() {
        return isRoot;
    }

    public boolean allows(Access access, KeyRange range) {
        return isRoot || (access == Access.READ ? readable : writable).covers(range);
    }

    /** Returns the test for single keys. The tests of one object are equal, so that their results can be cached. */
    Predicate<Bytes> keysFor(Access access) {
        return new KeyTest(this, access);
    }

    /** Returns the parts of a range that this user may read, in order. */
    public List<KeyRange> readableParts(KeyRange range) {
        return readable.partsOf(range);
    }

    /** Returns the keys that this user may write, in order. */
    public List<KeyRange> writableRanges() {
        return writable.partsOf(KeyRange.all());
    }

    /** Whether this user may read every key that the other one may. */
    public boolean readsAllOf(UserPermissions other) {
        return readable.coversAll(other.readable);
    }

    /**
     * Explains why permission is denied. Mentions only the user's own roles, which the user may read anyway.
     *
     * @param keys the keys that were requested, formatted for display
     */
    public String explain(Access access, String keys) {
        String grants = roles.isEmpty()
                ? "the user has no roles"
                : roles.stream().map(UserPermissions::describe).collect(Collectors.joining("; "));
        return describeUser() + " may not " + access.verb() + " " + shorten(keys, 2 * MAX_NAME_CHARS) + "; "
                + shorten(grants, MAX_GRANTS_CHARS);
    }

    /** Explains a denial. For an application, the explanation names the command that grants the permission. */
    String explain(Access access, KeyRange keys) {
        return application
                .map(name -> describeUser() + " may not " + access.verb() + " "
                        + shorten(keys.toShortString(), 2 * MAX_NAME_CHARS) + "; "
                        + shorten(ApplicationRole.remedy(name, keys, access == Access.WRITE), MAX_GRANTS_CHARS))
                .orElseGet(() -> explain(access, keys.toShortString()));
    }

    /** Returns the application whose credentials this user is. Other users with its role do not count. */
    public Optional<String> application() {
        return application;
    }

    boolean mayBackUp() {
        return roles.stream()
                        .anyMatch(role ->
                                ApplicationRole.hasPrefix(role.getKeyPermissionList(), ApplicationRole.BACKUP_MARKER))
                && allows(Access.READ, KeyRange.all());
    }

    String describeUser() {
        return "user \"" + shorten(user, MAX_NAME_CHARS) + "\"";
    }

    private static String describe(Role role) {
        String grants = role.getKeyPermissionList().stream()
                .limit(MAX_GRANTS_CHARS / 4)
                .map(grant -> grant.getPermType().name().toLowerCase(Locale.ROOT) + " "
                        + rangeOf(grant).toShortString())
                .collect(Collectors.joining(", "));
        return "its role \"" + role.getName().toStringUtf8() + "\" grants " + (grants.isEmpty() ? "nothing" : grants);
    }

    private static String shorten(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars) + "...";
    }
}
