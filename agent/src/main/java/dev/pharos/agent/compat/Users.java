package dev.pharos.agent.compat;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.agent.compat.User.Rights;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.runtime.budget.FairQueue;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the users behind tokens of the form {@code NAME:PASSWORD}. In a cluster without users, all callers may do
 * everything. While the cluster is away, what was last known stays in force. Belongs to the event loop.
 */
final class Users implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Users.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration OPENNESS_LIFETIME = Duration.ofSeconds(1);

    /** Longer, because etcd answers the questions for a user's roles through its log. */
    private static final Duration RIGHTS_LIFETIME = Duration.ofSeconds(10);

    /** How long a request waits for a new answer of the cluster if there is an old one. */
    private static final long REFRESH_WAIT_MILLIS = 500;

    private static final Duration OVERLOAD_TOLERANCE = Duration.ofSeconds(35);
    private static final int MAX_USERS = 10_000;

    /** All is asked again regularly, so that an outage doesn't bring back what was known long ago. */
    private static final long CHECK_SECONDS = 5;

    private static final Duration IDLE_RIGHTS_LIFETIME = Duration.ofSeconds(30);

    private final Client cluster;
    private final ScheduledExecutorService loop;
    private final String defaultToken;
    private final Path openMarker;
    private final User guest;
    private final Remembered<Boolean> isOpen;
    private final Cache<String, Login> accepted;

    /** Logins that haven't succeeded yet, by their tokens. */
    private final Map<String, CompletableFuture<User>> pending = new HashMap<>();

    private final LoginQueue logins;
    private final Cache<String, Object> lastRights =
            Caffeine.newBuilder().maximumSize(MAX_USERS).build();
    private final List<Runnable> rightsListeners = new ArrayList<>();

    private record Login(Client client, Remembered<User> user) {}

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
        this.guest = new User("", "", cluster.forUser(new Credentials.Token("anonymous")), Rights.ALL);
        this.isOpen = new Remembered<>(
                OPENNESS_LIFETIME, this::askIfOpen, Files.exists(openMarker) ? true : null, open -> note("", open));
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
        isOpen.askIfOlder(OPENNESS_LIFETIME);
        accepted.asMap().forEach((token, login) -> {
            if (login.user().current.isCompletedExceptionally()) {
                accepted.invalidate(token);
            } else {
                login.user().askIfOlder(IDLE_RIGHTS_LIFETIME);
            }
        });
    }

    /** The listener runs whenever a user's rights are found to have changed. */
    void onRightsChange(Runnable listener) {
        rightsListeners.add(listener);
    }

    /** Completes on the event loop. Fails with 401 if the token is missing or wrong. */
    CompletableFuture<User> find(String token, Tenant address) {
        return isOpen.get()
                .thenCompose(open ->
                        open ? completedFuture(guest) : logIn(token.contains(":") ? token : defaultToken, address));
    }

    private CompletableFuture<Boolean> askIfOpen() {
        return guest.client()
                .kv()
                .async()
                .withTimeout(TIMEOUT)
                .get(Get.key("health").serializable().countOnly())
                .thenApply(answered -> true)
                .exceptionallyCompose(failure ->
                        isRejection(failure) ? completedFuture(false) : CompletableFuture.failedFuture(failure))
                .thenApply(this::mark);
    }

    /** Tells the listeners if what a user may do has changed, also since an earlier login. */
    private void note(String name, Object rights) {
        Object before = lastRights.asMap().put(name, rights);
        if (before != null && !before.equals(rights)) {
            rightsListeners.forEach(Runnable::run);
        }
    }

    private boolean mark(boolean open) {
        try {
            if (!open) {
                Files.deleteIfExists(openMarker);
            } else if (!Files.exists(openMarker)) {
                Files.createFile(openMarker);
            }
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.DEBUG, "can''t change {0}: {1}", openMarker, failure);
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
                    "Permission denied: this cluster has users; send NAME:PASSWORD of one, as Consul's"
                            + " token or in Eureka's URL");
        }
        CompletableFuture<User> first = pending.get(token);
        if (first == null) {
            first = logins.submit(token.substring(0, token.indexOf(':')), address, () -> tryFirst(token))
                    .whenComplete((user, failure) -> pending.remove(token));
            var unused = pending.put(token, first);
        }
        return first;
    }

    private CompletableFuture<User> tryFirst(String token) {
        String name = token.substring(0, token.indexOf(':'));
        Client client = cluster.forUser(new Credentials.UserPassword(name, token.substring(name.length() + 1)));
        Login login = new Login(
                client,
                new Remembered<>(
                        RIGHTS_LIFETIME, () -> load(name, token, client), null, user -> note(name, user.rights())));
        return login.user().get().whenComplete((user, failure) -> {
            if (failure == null) {
                // A user has one password, so an earlier one must not act on what the new one registers.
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
                        ? completedFuture(Rights.ALL)
                        : rightsOf(user.getRolesList(), auth))
                .thenCompose(rights ->
                        confirmToken(client, rights).thenApply(current -> new User(name, token, client, rights)))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        isRejection(failure)
                                ? new HttpStatusException(
                                        401, "Permission denied: the user's name or password is wrong")
                                : failure));
    }

    /** Only for a read of keys does etcd check whether a JWT is outdated, which makes the client log in again. */
    private static CompletableFuture<?> confirmToken(Client client, Rights rights) {
        return rights.readable().stream()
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

    private static CompletableFuture<Rights> rightsOf(List<String> roles, AuthRpc auth) {
        List<CompletableFuture<AuthRoleGetResponse>> answers = roles.stream()
                .map(role ->
                        auth.role(AuthRoleGetRequest.newBuilder().setRole(role).build(), TIMEOUT))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    List<Permission> granted = answers.stream()
                            .flatMap(answer -> answer.join().getPermList().stream())
                            .toList();
                    return new Rights(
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

    /** An answer of the cluster that is asked for again when it is old. A refusal ends it, but an outage doesn't. */
    private final class Remembered<T> {
        private final Duration lifetime;
        private final Supplier<CompletableFuture<T>> question;
        private final Consumer<T> listener;
        private @Nullable T known;
        private long askedAt;
        private long confirmedAt = System.nanoTime();
        private boolean isAsking;
        private boolean wasAsked;
        private CompletableFuture<T> current = new CompletableFuture<>();

        Remembered(
                Duration lifetime, Supplier<CompletableFuture<T>> question, @Nullable T known, Consumer<T> listener) {
            this.listener = listener;
            this.lifetime = lifetime;
            this.question = question;
            this.known = known;
            this.askedAt = System.nanoTime() - lifetime.toNanos();
        }

        CompletableFuture<T> get() {
            askIfOlder(lifetime);
            return current;
        }

        void askIfOlder(Duration age) {
            if (!isAsking && System.nanoTime() - askedAt >= age.toNanos()) {
                ask();
            }
        }

        private void ask() {
            isAsking = true;
            askedAt = System.nanoTime();
            CompletableFuture<T> answer = new CompletableFuture<>();
            current = answer;
            T old = known;
            // What an earlier run has known counts only after the cluster has had its whole time.
            if (old != null && wasAsked) {
                CompletableFuture.delayedExecutor(REFRESH_WAIT_MILLIS, TimeUnit.MILLISECONDS, loop)
                        .execute(() -> answer.complete(old));
            }
            whenDone(question.get(), (value, failure) -> onAnswer(value, failure, answer), loop);
        }

        /** A caller can make the members refuse logins as too many, and must not keep an old password that way. */
        private boolean stillHolds(Throwable failure) {
            return CompatibilityServer.isOutage(failure)
                    || (!(CompletionCause.of(failure) instanceof HttpStatusException)
                            && System.nanoTime() - confirmedAt < OVERLOAD_TOLERANCE.toNanos());
        }

        private void onAnswer(@Nullable T value, @Nullable Throwable failure, CompletableFuture<T> answer) {
            T old = known;
            isAsking = false;
            wasAsked = true;
            confirmedAt = failure == null ? System.nanoTime() : confirmedAt;
            known = failure == null ? value : stillHolds(failure) ? old : null;
            if (known == null) {
                current = CompletableFuture.failedFuture(failure);
                answer.completeExceptionally(failure);
                return;
            }
            current = completedFuture(known);

            T now = known;
            listener.accept(now);
            answer.complete(now);
        }
    }

    /**
     * Paces the logins of callers. The members refuse an address from which more than five wrong passwords come in a
     * second, or one for the same name, and all callers share the agent's address with the agent itself. So a few
     * logins run at a time, one for each name, and a failed one keeps its place for a second.
     *
     * <p>Addresses take turns. The newest login of an address comes first, so a burst of guesses delays nobody after
     * it. Belongs to the event loop.
     */
    static final class LoginQueue {
        private static final int MAX_RUNNING = 4;
        private static final int MAX_WAITING = 200;
        private static final long PAUSE_MILLIS = 1000;
        private static final long WAIT_SECONDS = 5;

        private final ScheduledExecutorService loop;
        private final FairQueue<String, Attempt> waiting = new FairQueue<>();
        private final Set<String> running = new HashSet<>();

        private record Attempt(String name, CompletableFuture<Void> turn) {}

        LoginQueue(ScheduledExecutorService loop) {
            this.loop = loop;
        }

        /** @param login must complete on the event loop */
        <T> CompletableFuture<T> submit(String name, Tenant client, Supplier<CompletableFuture<T>> login) {
            // A local program can choose among all of these.
            String address = client.name().startsWith("127.") ? "loopback" : client.name();
            Attempt attempt = new Attempt(name, new CompletableFuture<>());
            waiting.addFirst(address, attempt, MAX_WAITING).ifPresent(oldest -> reject(address, oldest));
            detach(loop.schedule(() -> reject(address, attempt), WAIT_SECONDS, TimeUnit.SECONDS));
            loop.execute(this::startMore);
            return attempt.turn()
                    .thenCompose(started -> login.get().whenComplete((user, failure) -> {
                        long pauseMillis = failure == null ? 0 : PAUSE_MILLIS;
                        detach(loop.schedule(() -> release(name), pauseMillis, TimeUnit.MILLISECONDS));
                    }));
        }

        private void release(String name) {
            running.remove(name);
            startMore();
        }

        private void reject(String address, Attempt attempt) {
            waiting.remove(address, attempt);
            attempt.turn()
                    .completeExceptionally(new HttpStatusException(429, "too many logins are waiting; try again"));
        }

        private void startMore() {
            Attempt next =
                    running.size() < MAX_RUNNING ? waiting.poll(attempt -> !running.contains(attempt.name())) : null;
            if (next != null) {
                running.add(next.name());
                next.turn().complete(null);
                loop.execute(this::startMore);
            }
        }
    }
}
