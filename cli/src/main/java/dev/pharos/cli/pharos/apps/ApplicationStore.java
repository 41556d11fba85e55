package dev.pharos.cli.pharos.apps;

import static dev.pharos.client.internal.Futures.await;

import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.Quota;
import dev.pharos.formats.internal.Quota.Subject;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.authpb.UserAddOptions;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The applications of a cluster as they were when this object was created, and the steps that change them. etcd's API
 * has no transactions for users and roles, so the steps are ordered such that an interrupted command can be repeated.
 */
final class ApplicationStore {

    /** One line of a plan, and the action that carries it out. */
    record Step(String application, String description, Runnable action) {}

    private final ServicesContext cluster;
    private final AuthRpc auth;
    private final Kv kv;
    private final Duration timeout;
    private final SortedMap<String, List<Permission>> roles = new TreeMap<>();
    private final Map<String, List<String>> rolesByUser = new TreeMap<>();

    ApplicationStore(ServicesContext cluster) {
        this.cluster = cluster;
        this.auth = cluster.client().rpc().auth();
        this.timeout = cluster.timeout();
        this.kv = cluster.client().kv().withTimeout(timeout);
        for (String role : await(auth.roles(AuthRoleListRequest.getDefaultInstance(), timeout))
                .getRolesList()) {
            var request = AuthRoleGetRequest.newBuilder().setRole(role).build();
            roles.put(role, await(auth.role(request, timeout)).getPermList());
        }
        for (String user : await(auth.users(AuthUserListRequest.getDefaultInstance(), timeout))
                .getUsersList()) {
            var request = AuthUserGetRequest.newBuilder().setName(user).build();
            rolesByUser.put(user, await(auth.user(request, timeout)).getRolesList());
        }
    }

    List<String> names() {
        return roles.keySet().stream().filter(this::exists).toList();
    }

    boolean exists(String name) {
        return ApplicationRole.isApplication(name, permissionsOf(name));
    }

    String require(String name) {
        if (!exists(name)) {
            throw new IllegalStateException("there is no application " + name + "; see: pharos apps list");
        }
        return name;
    }

    List<Permission> permissionsOf(String name) {
        return roles.getOrDefault(name, List.of());
    }

    /** Returns the users of an application, the oldest first. */
    List<String> usersOf(String name) {
        return usersNamed(name)
                .filter(user -> rolesByUser.getOrDefault(user, List.of()).contains(name))
                .sorted(Comparator.comparingInt(ApplicationKeys::generationOf))
                .toList();
    }

    private Stream<String> usersNamed(String name) {
        return rolesByUser.keySet().stream()
                .filter(user -> ApplicationKeys.nameOfUser(user).equals(name));
    }

    Optional<Quota> quotaOf(String name) {
        return kv.get(subjectOf(name).key()).flatMap(pair -> Quota.decode(pair.key(), pair.value()));
    }

    private static Subject subjectOf(String name) {
        return Quota.ofApplication(name).subject();
    }

    /** Returns the steps after which some applications have exactly these permissions, and others are removed. */
    List<Step> plan(Map<String, List<Permission>> wanted, List<String> removed) {
        Map<String, List<Permission>> all = new TreeMap<>(wanted);
        names().forEach(name -> all.putIfAbsent(name, permissionsOf(name)));
        removed.forEach(all::remove);
        wanted.keySet().forEach(name -> warnOfCommonKeys(name, all));
        expandAllServices(all);
        List<Step> steps = new ArrayList<>();
        all.forEach((name, permissions) -> {
            if (!exists(name)) {
                planCreation(name, steps);
            }
            planPermissions(name, permissions, steps);
        });
        removed.forEach(name -> steps.add(new Step(name, "remove the application and its users", () -> remove(name))));
        return steps;
    }

    /** The other application may be created later, so a misspelled name is not an error. */
    void warnOfUnknownNames(ApplicationSpec spec) {
        Set<String> known =
                new HashSet<>(Set.of(spec.name(), ApplicationRole.ALL_SERVICES, ConfigKeys.SHARED_APPLICATION));
        roles.values().forEach(permissions -> known.addAll(ApplicationRole.valuesOf(Grant.REGISTERS, permissions)));
        Stream.of(Grant.CALLS, Grant.CONFIGURES)
                .flatMap(grant -> spec.grants().getOrDefault(grant, List.of()).stream())
                .filter(name -> !known.contains(name))
                .forEach(name ->
                        cluster.warn("there is no application or service named " + name + " yet; check the spelling"));
    }

    private void warnOfCommonKeys(String name, Map<String, List<Permission>> all) {
        for (Permission added : all.getOrDefault(name, List.of())) {
            if (!permissionsOf(name).contains(added)
                    && !ApplicationRole.valuesOf(Grant.KEYS, List.of(added)).isEmpty()) {
                all.forEach((other, permissions) -> {
                    if (!other.equals(name)
                            && permissions.stream()
                                    .anyMatch(theirs -> theirs.getPermType() != Permission.Type.READ
                                            && ApplicationRole.rangeOf(theirs)
                                                    .intersects(ApplicationRole.rangeOf(added)))) {
                        cluster.warn(name + " and " + other + " can both write under "
                                + added.getKey().toStringUtf8() + ", and those keys count against the quotas of both");
                    }
                });
            }
        }
    }

    /** A proxy's acknowledgements have no common prefix, so its role gets a permission for each service. */
    private static void expandAllServices(Map<String, List<Permission>> all) {
        Set<String> services = new TreeSet<>();
        all.values().forEach(permissions -> services.addAll(ApplicationRole.valuesOf(Grant.REGISTERS, permissions)));
        all.replaceAll((name, permissions) ->
                ApplicationRole.valuesOf(Grant.CALLS, permissions).contains(ApplicationRole.ALL_SERVICES)
                        ? new ApplicationRole(new ApplicationKeys(name), permissions)
                                .acknowledge(services)
                                .permissions()
                        : permissions);
    }

    private void planCreation(String name, List<Step> steps) {
        if (!permissionsOf(name).isEmpty()
                || usersNamed(name).findAny().isPresent()
                || rolesByUser.values().stream().anyMatch(granted -> granted.contains(name))) {
            throw new IllegalStateException("a user or a role named " + name
                    + " exists, but is not an application; choose another name, or delete it with"
                    + " etcdctl user delete or etcdctl role delete. If it is an application that has lost"
                    + " its own prefix, run:"
                    + " etcdctl role grant-permission " + name + " readwrite " + new ApplicationKeys(name).prefix()
                    + " --prefix");
        }

        steps.add(new Step(name, "create the application", () -> {
            createQuota(Quota.ofApplication(name));
            if (!roles.containsKey(name)) {
                await(auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), timeout));
            }
        }));
    }

    /** A grant replaces the permission for the same keys. Each change invalidates all JWTs, so none is repeated. */
    private void planPermissions(String name, List<Permission> wanted, List<Step> steps) {
        Set<Permission> present = Set.copyOf(permissionsOf(name));
        wanted.stream()
                .filter(permission -> !present.contains(permission))
                .forEach(permission ->
                        steps.add(new Step(name, "+ " + describe(permission), () -> grant(name, permission))));
        Set<KeyRange> ranges = wanted.stream().map(ApplicationRole::rangeOf).collect(Collectors.toSet());
        permissionsOf(name).stream()
                .filter(permission -> !ranges.contains(ApplicationRole.rangeOf(permission)))
                .forEach(permission ->
                        steps.add(new Step(name, "- " + describe(permission), () -> revoke(name, permission))));
    }

    static String describe(Permission permission) {
        KeyRange range = ApplicationRole.rangeOf(permission);
        return permission.getPermType().name().toLowerCase(Locale.ROOT) + " "
                + (range.equals(KeyRange.prefix(range.key())) ? range.key().toUtf8() : range);
    }

    private void grant(String name, Permission permission) {
        KeyRange keys = ApplicationRole.rangeOf(permission);
        if (permission.getPermType() != Permission.Type.READ && ApplicationRole.isShared(name, keys)) {
            createQuota(Quota.ofShared(keys.key()));
        }
        await(auth.grantPermission(
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(name)
                        .setPerm(permission)
                        .build(),
                timeout));
    }

    private void revoke(String name, Permission permission) {
        await(auth.revokePermission(
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(name)
                        .setKey(permission.getKey())
                        .setRangeEnd(permission.getRangeEnd())
                        .build(),
                timeout));
    }

    /** A quota that an operator has set stays as it is. */
    private void createQuota(Quota quota) {
        Bytes key = quota.subject().key();
        if (kv.get(Get.prefix(Quota.KEYS).countOnly()).count() < Quota.MAX_COUNT) {
            kv.commit(Txn.when(Compare.absent(key))
                    .then(Put.of(key, Bytes.fromUtf8(quota.toJson().toString()))));
        } else if (kv.get(key).isEmpty()) {
            cluster.warn(quota.subject() + " has no quota, because the cluster already has " + Quota.MAX_COUNT);
        }
    }

    /**
     * Adds the next user of an application, and returns its name.
     *
     * @param password empty for a user who logs in with a certificate
     */
    String addUser(String name, Optional<String> password) {
        int newest =
                usersNamed(name).mapToInt(ApplicationKeys::generationOf).max().orElse(0);
        String user = new ApplicationKeys(name).user(newest + 1);
        await(auth.addUser(
                AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setPassword(password.orElse(""))
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(password.isEmpty()))
                        .build(),
                timeout));
        try {
            await(auth.grantRole(
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(user)
                            .setRole(name)
                            .build(),
                    timeout));
        } catch (CallFailedException failure) {
            // If the grant was applied, a retirement would keep only this user, whose password is lost.
            deleteUser(user);
            throw failure;
        }
        return user;
    }

    void deleteUser(String user) {
        await(auth.deleteUser(AuthUserDeleteRequest.newBuilder().setName(user).build(), timeout));
    }

    /** A user without roles is left over from an interrupted command. */
    private void remove(String name) {
        usersNamed(name)
                .filter(user -> usersOf(name).contains(user) || List.of().equals(rolesByUser.get(user)))
                .forEach(this::deleteUser);
        kv.delete(Delete.key(subjectOf(name).key()));
        await(auth.deleteRole(AuthRoleDeleteRequest.newBuilder().setRole(name).build(), timeout));
    }

    /** Returns those of an application's prefixes that contain keys. */
    List<String> prefixesWithData(String name) {
        return Stream.of(
                        new ApplicationKeys(name).prefix(),
                        ConfigKeys.of(name).prefix(),
                        ConfigKeys.of(name).history())
                .filter(prefix -> kv.get(Get.prefix(prefix).countOnly()).count() > 0)
                .toList();
    }

    /** etcd 3.4 cannot tell. */
    boolean isAuthenticationDisabled() {
        return await(auth.status(AuthStatusRequest.getDefaultInstance(), timeout)
                .handle((status, failure) -> failure == null && !status.getEnabled()));
    }
}
