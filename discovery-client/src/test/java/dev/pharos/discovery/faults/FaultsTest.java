package dev.pharos.discovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.SnapshotWaiter;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.JavaProcess;
import dev.pharos.testservers.ServerProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Kills, suspends and restarts real processes. After each fault exactly the healthy instances must be found. */
@Timeout(240)
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("long")
final class FaultsTest {
    private static final String SERVICE = "orders";

    @TempDir
    private Path folder;

    private ServerProcesses servers;
    private Client client;
    private DiscoveryClient discovery;
    private ServiceView view;
    private final Queue<ServiceSnapshot> snapshots = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void start() {
        servers = new ServerProcesses(folder, 3);
        client = Client.connect(servers.endpoints());
        discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
        view = discovery.service(SERVICE);
    }

    @AfterEach
    void stop() {
        discovery.close();
        client.close();
        servers.close();
    }

    private static Set<String> ids(int first, int end) {
        return IntStream.range(first, end).mapToObj(number -> "i" + number).collect(Collectors.toSet());
    }

    private JavaProcess startProgram(int first, int end) {
        return startProgram(first, end, Duration.ofSeconds(2));
    }

    private JavaProcess startProgram(int first, int end, Duration ttl) {
        String[] arguments = {SERVICE, Integer.toString(first), Integer.toString(end), ttl.toString()};
        return JavaProcess.start(
                RegisteringProgram.class,
                folder.resolve("program" + first + ".log"),
                Stream.of(arguments, servers.endpoints())
                        .flatMap(Arrays::stream)
                        .toArray(String[]::new));
    }

    private List<Registration> register(int first, int end) {
        return register(first, end, Duration.ofSeconds(2));
    }

    private List<Registration> register(int first, int end, Duration ttl) {
        return IntStream.range(first, end)
                .mapToObj(number -> discovery.register(RegistrationRequest.of(SERVICE)
                        .withId("i" + number)
                        .withHost("10.0.0." + number)
                        .withPort("http", 80)
                        .withTtl(ttl)
                        .withDrainTimeout(Duration.ZERO)))
                .toList();
    }

    /** Records all snapshots from now on. */
    private Subscription recordSnapshots() {
        return view.addListener((before, after) -> snapshots.add(after));
    }

    @Test
    void a_dead_program_is_removed_and_a_suspended_one_returns() throws InterruptedException {
        try (JavaProcess dying = startProgram(0, 1);
                JavaProcess pausing = startProgram(1, 2);
                JavaProcess healthy = startProgram(2, 5)) {
            SnapshotWaiter.awaitAvailable(view, ids(0, 5));
            dying.kill();
            SnapshotWaiter.awaitAvailable(view, ids(1, 5));
            pausing.pause();
            SnapshotWaiter.awaitAvailable(view, ids(2, 5));
            pausing.resume();
            SnapshotWaiter.awaitAvailable(view, ids(1, 5));
            healthy.terminate();
            SnapshotWaiter.awaitAvailable(view, ids(1, 2));
        }
    }

    @Test
    void instances_that_fall_silent_together_are_kept_and_those_that_stop_together_are_not()
            throws InterruptedException {
        // Only the instances that are killed may lose their lease, however slow the machine is.
        Duration ttl = Duration.ofSeconds(60);
        List<Registration> registrations = register(0, 4, ttl);
        try (JavaProcess others = startProgram(4, 10)) {
            SnapshotWaiter.awaitAvailable(view, ids(0, 10));
            others.pause();
            ServiceSnapshot preserved = SnapshotWaiter.awaitSnapshot(
                    view, snapshot -> snapshot.preserved().equals(ids(4, 10)));
            assertThat(SnapshotWaiter.availableIds(preserved)).isEqualTo(ids(0, 10));
        }
        try (JavaProcess restarted = startProgram(4, 10, ttl)) {
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.preserved().isEmpty() && snapshot.size() == 10);
            restarted.terminate();
            assertThat(SnapshotWaiter.awaitAvailable(view, ids(0, 4)).preserved())
                    .isEmpty();
        }
        registrations.forEach(Registration::close);
    }

    @Test
    void the_death_of_the_leader_loses_no_instance() throws InterruptedException {
        // Longer than an election takes with little CPU time.
        Duration ttl = Duration.ofSeconds(30);
        List<Registration> registrations = register(0, 3, ttl);
        SnapshotWaiter.awaitAvailable(view, ids(0, 3));
        Subscription subscription = recordSnapshots();
        int leader = servers.awaitLeader();
        servers.kill(leader);
        Registration added = register(3, 4, ttl).get(0);
        SnapshotWaiter.awaitAvailable(view, ids(0, 4));
        servers.start(leader);
        added.close();
        subscription.close();
        assertThat(snapshots)
                .allMatch(snapshot -> SnapshotWaiter.availableIds(snapshot).containsAll(ids(0, 3)));
        registrations.forEach(Registration::close);
    }

    @Test
    void after_an_outage_of_all_servers_all_instances_are_found() throws InterruptedException {
        List<Registration> registrations = register(0, 3);
        SnapshotWaiter.awaitAvailable(view, ids(0, 3));
        // The view can see an instance before its registration has received the response.
        registrations.forEach(registration -> registration.registered().join());
        Subscription subscription = recordSnapshots();
        for (int number = 0; number < 3; number++) {
            servers.kill(number);
        }
        Await.until(() -> registrations.get(0).state() == RegistrationState.LOST);
        assertThat(SnapshotWaiter.availableIds(view.snapshot())).isEqualTo(ids(0, 3));
        for (int number = 0; number < 3; number++) {
            servers.start(number);
        }
        registrations.forEach(registration -> registration.registered().join());
        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.preserved().isEmpty() && snapshot.size() == 3);
        subscription.close();
        assertThat(snapshots)
                .allMatch(snapshot -> SnapshotWaiter.availableIds(snapshot).equals(ids(0, 3)));
        registrations.forEach(Registration::close);
    }
}
