package dev.pharos.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.testservers.AdversarialProxy;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestApplications;
import dev.pharos.testservers.TestServer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@EveryServer
final class PharosLockProviderTest {
    private static final String KEY = "apps/orders/shedlock/job";
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration AT_MOST = Duration.ofMinutes(10);

    private final TestServer server;
    private final Path folder;

    @AutoClose
    private final Client client;

    PharosLockProviderTest(TestServer server, @TempDir Path folder) {
        this.server = server;
        this.folder = folder;
        client = addApplication("orders");
        client.kv().delete(KEY);
        setMinute(0);
    }

    private Client addApplication(String name) {
        try (TestApplications applications = TestApplications.secure(server.endpoint())) {
            applications.add(name, Preset.SERVICE, Map.of());
        }
        return connect(name, server.endpoint());
    }

    private Client connect(String name, String endpoint) {
        Path file = TestApplications.credentials(folder.resolve(endpoint.replace(':', '-')), name, endpoint);
        return Client.builder().credentialsFile(file).build();
    }

    @AfterEach
    void restoreClock() {
        ClockProvider.setClock(Clock.systemUTC());
    }

    private static void setMinute(int minute) {
        ClockProvider.setClock(Clock.fixed(START.plusSeconds(60L * minute), ZoneOffset.UTC));
    }

    private static Optional<SimpleLock> lock(Client through, int atLeastMinutes) {
        return new PharosLockProvider(through)
                .lock(new LockConfiguration(ClockProvider.now(), "job", AT_MOST, Duration.ofMinutes(atLeastMinutes)));
    }

    private Optional<SimpleLock> lock() {
        return lock(client, 0);
    }

    @Test
    void exactly_one_of_many_concurrent_callers_gets_the_lock_and_leaves_no_key() {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<CompletableFuture<Optional<SimpleLock>>> calls = Stream.generate(
                        () -> CompletableFuture.supplyAsync(this::lock, threads))
                .limit(8)
                .toList();
        List<SimpleLock> holders =
                calls.stream().flatMap(call -> call.join().stream()).toList();
        threads.shutdown();
        assertThat(holders).hasSize(1);
        Thread.currentThread().interrupt();
        holders.get(0).unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(client.kv().get(KEY)).isEmpty();
    }

    @Test
    void two_applications_have_independent_locks_of_the_same_name() {
        try (Client billing = addApplication("billing")) {
            assertThat(lock()).isPresent();
            SimpleLock theirs = lock(billing, 0).orElseThrow();
            assertThat(lock(billing, 0)).isEmpty();
            theirs.unlock();
            assertThat(lock()).isEmpty();
        }
    }

    @Test
    void an_unlocked_lock_lasts_for_its_minimum_time() {
        lock(client, 2).orElseThrow().unlock();
        setMinute(1);
        assertThat(lock()).isEmpty();
        setMinute(2);
        assertThat(lock()).isPresent();
    }

    @Test
    void a_lock_expires_and_its_holder_cannot_touch_the_next_one() {
        SimpleLock first = lock().orElseThrow();
        setMinute(9);
        assertThat(lock()).isEmpty();
        setMinute(10);
        SimpleLock second = lock().orElseThrow();
        first.unlock();
        assertThat(lock()).isEmpty();
        setMinute(20);
        assertThat(second.extend(AT_MOST, Duration.ZERO)).isEmpty();
    }

    @Test
    void an_extension_replaces_both_times() {
        SimpleLock first = lock().orElseThrow();
        setMinute(9);
        SimpleLock extended = first.extend(AT_MOST, Duration.ofMinutes(5)).orElseThrow();
        setMinute(11);
        assertThat(lock()).isEmpty();
        extended.unlock();
        assertThat(lock()).isEmpty();
        setMinute(14);
        assertThat(lock()).isPresent();
    }

    @Test
    void a_late_request_does_not_lock_again() {
        try (AdversarialProxy network = AdversarialProxy.forServer(server.endpoint(), server.kind());
                Client delayed = connect("orders", network.endpoint())) {
            network.holdNextWrite();
            lock(delayed, 0).orElseThrow().unlock();
            network.deliverAll();
            assertThat(lock()).isPresent();
        }
    }

    @Test
    void a_failure_is_never_reported_as_a_held_lock() {
        client.kv().put(KEY, "data");
        assertThatThrownBy(this::lock).isInstanceOf(LockException.class).hasMessageContaining("is not a lock");
        client.close();
        assertThatThrownBy(this::lock).isInstanceOf(LockException.class).hasMessageContaining(KEY);
    }

    @Test
    void an_interrupted_attempt_does_not_abandon_the_lock() {
        Thread.currentThread().interrupt();
        lock().orElseThrow().unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(client.kv().get(KEY)).isEmpty();
    }
}
