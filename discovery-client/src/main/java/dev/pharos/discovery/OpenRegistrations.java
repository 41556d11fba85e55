package dev.pharos.discovery;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.ShutdownHook;
import dev.pharos.discovery.registration.InternalRegistrations;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationOptions;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The registrations of one client, which are drained when the JVM exits. Thread-safe. */
final class OpenRegistrations implements ShutdownHook.Participant {
    /** The JVM halts when its hooks have ended, so the calls that are in progress after a drain get this much time. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);
    /** What the hook allows for the writes of a drain. With the defaults, it then ends within Docker's ten seconds. */
    private static final Duration WRITE_TIME = Duration.ofSeconds(3);

    private final Map<Registration, RegistrationOptions> open = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private int hookUsers;

    void add(Registration registration, RegistrationOptions options) {
        open.put(registration, options);
        detach(InternalRegistrations.whenClosed(registration).thenRun(() -> open.remove(registration)));
        if (options.lifetime() == Lifetime.THIS_PROCESS) {
            changeHookUsers(1);
            detach(InternalRegistrations.whenClosed(registration).thenRun(() -> changeHookUsers(-1)));
        }
    }

    private synchronized void changeHookUsers(int difference) {
        hookUsers += difference;
        if (hookUsers == 0) {
            ShutdownHook.remove(this);
        } else {
            ShutdownHook.add(this);
        }
    }

    @Override
    public CompletableFuture<?> drain() {
        Duration longest = open.values().stream()
                .map(RegistrationOptions::drainTimeout)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        return close(Lifetime.THIS_PROCESS::equals)
                .completeOnTimeout(null, longest.plus(WRITE_TIME).toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync(
                        (done, failure) -> null,
                        CompletableFuture.delayedExecutor(
                                GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS, Runnable::run));
    }

    /** Drains the selected registrations in parallel. */
    CompletableFuture<Void> close(Predicate<Lifetime> which) {
        return CompletableFuture.allOf(open.entrySet().stream()
                .filter(entry -> which.test(entry.getValue().lifetime()))
                .map(entry -> CompletableFuture.runAsync(
                        entry.getKey()::close, task -> new Thread(task, "pharos-drain").start()))
                .toArray(CompletableFuture<?>[]::new));
    }
}
