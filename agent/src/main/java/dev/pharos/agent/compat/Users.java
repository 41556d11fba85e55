package dev.pharos.agent.compat;

import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.agent.compat.User.Permissions;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.runtime.budget.LoginQueue;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.value.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the users behind tokens of the form {@code NAME:PASSWORD}. In a cluster without users, all callers may do
 * everything. While the cluster is unavailable, the last known users and permissions apply. Belongs to the event loop.
 */
final class Users implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Users.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration AUTH_STATUS_LIFETIME = Duration.ofSeconds(1);

    /** Longer, because etcd serves requests for a user's roles through its Raft log. */
    private static final Duration PERMISSIONS_LIFETIME = Duration.ofSeconds(10);

    /** How long a request waits for a refresh before it uses the cached value. */
    private static final long REFRESH_WAIT_MILLIS = 500;

    private static final Duration OVERLOAD_TOLERANCE = Duration.ofSeconds(35);
    private static final int MAX_USERS = 10_000;

    /** All cached values are refreshed regularly, so that an outage does not bring back outdated values. */
    private static final long CHECK_SECONDS = 5;

    private static final Duration IDLE_PERMISSIONS_LIFETIME = Duration.ofSeconds(30);

    private final Client cluster;
    private final ScheduledExecutorService loop;
    private final String defaultToken;
    private final Path openMarker;
    private final User guest;
    private final CachedValue<Boolean> isAuthDisabled;
    private final Cache<String, Login> accepted;

    /** Logins that haven't succeeded yet, by their tokens. */
    private final Map<String, CompletableFuture<User>> pending = new HashMap<>();

    private final LoginQueue logins;
    private final Cache<String, Object> lastPermissions =
            Caffeine.newBuilder().maximumSize(MAX_USERS).build();
    private final List<Runnable> permissionListeners = new ArrayList<>();

    private record Login(Client client, CachedValue<User> user) {}

    /**
     * @param defaultToken for callers without a token of this form; may be empty
     * @param openMarker a file that exists while the cluster has no users, for a start during an outage
     */
    Users(Client cluster, ScheduledExecutorService loop, String defaultToken, Path openMarker) {
        this.cluster = cluster;
        this.loop = loop;
        this.defaultToken = defaultToken;
        this.openMarker = openMarker;
        // Without any token, the name in the agent's certificate would count as the user.
        this.guest =
                new User("", "", InternalClients.forUser(cluster, new Credentials.Token("anonymous")), Permissions.ALL);
        this.isAuthDisabled = new CachedValue<>(
                AUTH_STATUS_LIFETIME,
                this::loadIsAuthDisabled,
                Files.exists(openMarker) ? true : null,
                open -> notifyIfChanged("", open));
        this.accepted = Caffeine.newBuilder()
                .maximumSize(MAX_USERS)
                .expireAfterAccess(Duration.ofHours(1))
                .executor(loop)
                .<String, Login>removalListener((token, login, cause) ->
                        Objects.requireNonNull(login).client().close())
                .build();
        this.logins = new LoginQueue(loop);
        repeat(loop, this::checkAll, 0, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    private void checkAll() {
        isAuthDisabled.refreshIfOlder(AUTH_STATUS_LIFETIME);
        accepted.asMap().forEach((token, login) -> {
            if (login.user().current.isCompletedExceptionally()) {
                accepted.invalidate(token);
            } else {
                login.user().refreshIfOlder(IDLE_PERMISSIONS_LIFETIME);
            }
        });
    }

    /** The listener runs whenever a user's permissions are found to have changed. */
    void onPermissionsChange(Runnable listener) {
        permissionListeners.add(listener);
    }

    /** Completes on the event loop. Fails with 401 if the token is missing or wrong. */
    CompletableFuture<User> find(String token, Tenant address) {
        return isAuthDisabled
                .get()
                .thenCompose(open ->
                        open ? completedFuture(guest) : logIn(token.contains(":") ? token : defaultToken, address));
    }

    private CompletableFuture<Boolean> loadIsAuthDisabled() {
        return guest.client()
                .kv()
                .async()
                .withTimeout(TIMEOUT)
                .get(Get.key("health").serializable().countOnly())
                .thenApply(answered -> true)
                .exceptionallyCompose(failure ->
                        isRejection(failure) ? completedFuture(false) : CompletableFuture.failedFuture(failure))
                .thenApply(this::updateMarker);
    }

    /** Notifies the listeners if a user's permissions have changed, even since an earlier login. */
    private void notifyIfChanged(String name, Object permissions) {
        Object before = lastPermissions.asMap().put(name, permissions);
        if (before != null && !before.equals(permissions)) {
            permissionListeners.forEach(Runnable::run);
        }
    }

    private boolean updateMarker(boolean open) {
        try {
            if (!open) {
                Files.deleteIfExists(openMarker);
            } else if (!Files.exists(openMarker)) {
                Files.createFile(openMarker);
            }
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.DEBUG, "cannot update {0}: {1}", openMarker, failure);
        }
        return open;
    }

    private static boolean isRejection(Throwable failure) {
        return CompletionCause.of(failure) instanceof CallFailedException call
                && (call.code() == io.grpc.Status.Code.UNAUTHENTICATED
                        || call.code() == io.grpc.Status.Code.PERMISSION_DENIED
                        || call.is(EtcdError.AUTH_FAILED)
                        || call.is(EtcdError.USER_NOT_FOUND));
    }

    private CompletableFuture<User> logIn(String token, Tenant address) {
        Login known = accepted.getIfPresent(token);
        if (known != null) {
            return known.user().get().whenComplete((user, failure) -> {
                if (failure != null) {
                    accepted.asMap().remove(token, known);
                }
            });
        }
        if (token.indexOf(':') < 1) {
            throw new HttpStatusException(
                    401,
                    "Permission denied: the cluster requires authentication; send NAME:PASSWORD as the Consul token"
                            + " or in the Eureka URL");
        }
        CompletableFuture<User> first = pending.get(token);
        if (first == null) {
            // A local process can use any loopback address, so they all count as one.
            String client = address.name().startsWith("127.") ? "loopback" : address.name();
            first = logins.submit(token.substring(0, token.indexOf(':')), token, client, () -> logInFirstTime(token))
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                            CompletionCause.of(failure) instanceof RejectedExecutionException busy
                                    ? new HttpStatusException(429, String.valueOf(busy.getMessage()))
                                    : failure))
                    .whenComplete((user, failure) -> pending.remove(token));
            var unused = pending.put(token, first);
        }
        return first;
    }

    private CompletableFuture<User> logInFirstTime(String token) {
        String name = token.substring(0, token.indexOf(':'));
        Client client = InternalClients.forUser(
                cluster, new Credentials.UserPassword(name, token.substring(name.length() + 1)));
        Login login = new Login(
                client,
                new CachedValue<>(
                        PERMISSIONS_LIFETIME,
                        () -> load(name, token, client),
                        null,
                        user -> notifyIfChanged(name, user.permissions())));
        return login.user().get().whenComplete((user, failure) -> {
            if (failure == null) {
                // A user has one password, so the old password must not give access to new registrations.
                accepted.asMap().keySet().removeIf(earlier -> earlier.startsWith(name + ":"));
                accepted.put(token, login);
            } else {
                client.close();
            }
        });
    }

    /** A user may read its own roles. */
    private static CompletableFuture<User> load(String name, String token, Client client) {
        AuthRpc auth = client.rpc().auth();
        return auth.user(AuthUserGetRequest.newBuilder().setName(name).build(), TIMEOUT)
                .thenCompose(user -> user.getRolesList().contains("root")
                        ? completedFuture(Permissions.ALL)
                        : permissionsOf(user.getRolesList(), auth))
                .thenCompose(permissions -> confirmToken(client, permissions)
                        .thenApply(current -> new User(name, token, client, permissions)))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        isRejection(failure)
                                ? new HttpStatusException(401, "Permission denied: invalid user name or password")
                                : failure));
    }

    /** Reads a key, because only then does etcd detect an outdated JWT, which makes the client log in again. */
    private static CompletableFuture<?> confirmToken(Client client, Permissions permissions) {
        return permissions.readable().stream()
                .filter(range -> !range.isEmpty() && !range.key().isEmpty())
                .findFirst()
                .<CompletableFuture<?>>map(range -> client.kv()
                        .async()
                        .withTimeout(TIMEOUT)
                        .get(Get.key(range.key()).serializable().countOnly())
                        .exceptionallyCompose(failure -> CompletionCause.of(failure) instanceof CallFailedException call
                                        && call.is(EtcdError.PERMISSION_DENIED)
                                ? completedFuture(null)
                                : CompletableFuture.failedFuture(failure)))
                .orElse(completedFuture(null));
    }

    private static CompletableFuture<Permissions> permissionsOf(List<String> roles, AuthRpc auth) {
        List<CompletableFuture<AuthRoleGetResponse>> responses = roles.stream()
                .map(role ->
                        auth.role(AuthRoleGetRequest.newBuilder().setRole(role).build(), TIMEOUT))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    List<Permission> granted = responses.stream()
                            .flatMap(result -> result.join().getPermList().stream())
                            .toList();
                    return new Permissions(
                            rangesBut(Permission.Type.WRITE, granted), rangesBut(Permission.Type.READ, granted));
                });
    }

    private static List<KeyRange> rangesBut(Permission.Type other, List<Permission> granted) {
        return granted.stream()
                .filter(permission -> permission.getPermType() != other)
                .map(permission -> KeyRange.from(permission.getKey(), permission.getRangeEnd()))
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }

    /** A value from the cluster that is refreshed when it is old. A rejection clears it, but an outage does not. */
    private final class CachedValue<T> {
        private final Duration lifetime;
        private final Supplier<CompletableFuture<T>> loader;
        private final Consumer<T> listener;
        private @Nullable T known;
        private long requestedAt;
        private long confirmedAt = System.nanoTime();
        private boolean isRefreshing;
        private boolean wasRefreshed;
        private CompletableFuture<T> current = new CompletableFuture<>();

        CachedValue(Duration lifetime, Supplier<CompletableFuture<T>> loader, @Nullable T known, Consumer<T> listener) {
            this.listener = listener;
            this.lifetime = lifetime;
            this.loader = loader;
            this.known = known;
            this.requestedAt = System.nanoTime() - lifetime.toNanos();
        }

        CompletableFuture<T> get() {
            refreshIfOlder(lifetime);
            return current;
        }

        void refreshIfOlder(Duration age) {
            if (!isRefreshing && System.nanoTime() - requestedAt >= age.toNanos()) {
                refresh();
            }
        }

        private void refresh() {
            isRefreshing = true;
            requestedAt = System.nanoTime();
            CompletableFuture<T> result = new CompletableFuture<>();
            current = result;
            T old = known;
            // A value from an earlier run is used only after the first request has run to its full timeout.
            if (old != null && wasRefreshed) {
                CompletableFuture.delayedExecutor(REFRESH_WAIT_MILLIS, TimeUnit.MILLISECONDS, loop)
                        .execute(() -> result.complete(old));
            }
            whenDone(loader.get(), (value, failure) -> onLoaded(value, failure, result), loop);
        }

        /** A caller can make the members throttle logins, and must not keep an old password valid that way. */
        private boolean keepsCachedValue(Throwable failure) {
            return CompatibilityServer.isOutage(failure)
                    || (!(CompletionCause.of(failure) instanceof HttpStatusException)
                            && System.nanoTime() - confirmedAt < OVERLOAD_TOLERANCE.toNanos());
        }

        private void onLoaded(@Nullable T value, @Nullable Throwable failure, CompletableFuture<T> result) {
            T old = known;
            isRefreshing = false;
            wasRefreshed = true;
            confirmedAt = failure == null ? System.nanoTime() : confirmedAt;
            known = failure == null ? value : keepsCachedValue(failure) ? old : null;
            if (known == null) {
                current = CompletableFuture.failedFuture(failure);
                result.completeExceptionally(failure);
                return;
            }
            current = completedFuture(known);

            T now = known;
            listener.accept(now);
            result.complete(now);
        }
    }
}
