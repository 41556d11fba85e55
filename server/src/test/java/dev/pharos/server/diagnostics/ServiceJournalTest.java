package dev.pharos.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.server.diagnostics.ServiceEvent.Cause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServiceJournalTest {
    private static final DiscoveryKeys REGISTRY = DiscoveryKeys.defaults();
    private static final long LIMIT = 1 << 20;

    @TempDir
    private Path folder;

    private long revision;

    private ServiceJournal open() {
        return ServiceJournal.open(folder.resolve("events"), LIMIT);
    }

    private ServiceEvent next(String service, Cause cause) {
        return new ServiceEvent(REGISTRY.root(), service, "a", cause, ++revision, 1000, "", "");
    }

    private static List<ServiceEvent> eventsOf(ServiceJournal journal, String service) {
        return journal.newest(REGISTRY, service::equals, Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    @Test
    void neither_deployments_nor_other_services_displace_an_incident() {
        ServiceJournal journal = open();
        ServiceEvent incident = next("orders", Cause.EXPIRED);
        journal.add(incident);

        for (int i = 0; i < 50_000; i++) {
            journal.add(next("orders", Cause.REGISTERED));
            journal.add(next("noisy" + i % 100, Cause.FAILED));
            if (i % 100 == 0) {
                journal.save();
            }
        }

        assertThat(journal.heapBytes()).isLessThanOrEqualTo(LIMIT);
        assertThat(folder.resolve("events").toFile().length()).isLessThan(2 * LIMIT);
        assertThat(eventsOf(journal, "orders")).contains(incident);
        assertThat(eventsOf(open(), "orders")).contains(incident);
    }

    @Test
    void countless_services_of_another_registry_do_not_displace_an_incident() {
        ServiceJournal journal = open();
        ServiceEvent incident = next("orders", Cause.EXPIRED);
        journal.add(incident);

        for (int i = 0; i < 20_000; i++) {
            journal.add(new ServiceEvent("other", "service" + i, "a", Cause.EXPIRED, ++revision, 1000, "", ""));
        }

        assertThat(journal.heapBytes()).isLessThanOrEqualTo(LIMIT);
        assertThat(eventsOf(journal, "orders")).containsExactly(incident);
    }

    @Test
    void countless_services_stay_within_the_limit() {
        ServiceJournal journal = open();

        IntStream.range(0, 20_000).forEach(number -> journal.add(next("service" + number, Cause.EXPIRED)));

        assertThat(journal.heapBytes()).isLessThanOrEqualTo(LIMIT);
        assertThat(eventsOf(journal, "service19999")).hasSize(1);
    }

    @Test
    void a_repeated_event_keeps_its_earliest_time_and_a_torn_line_loses_only_itself() throws IOException {
        ServiceJournal journal = open();
        for (long millis : List.of(5000L, 3000L, 9000L)) {
            journal.add(new ServiceEvent(REGISTRY.root(), "orders", "a", Cause.EXPIRED, 7, millis, "", ""));
            journal.save();
        }
        Files.writeString(folder.resolve("events"), "{\"registry\":\"disc", StandardOpenOption.APPEND);

        assertThat(eventsOf(open(), "orders")).extracting(ServiceEvent::millis).containsExactly(3000L);
    }

    @Test
    void a_service_is_expected_from_its_first_instance_until_it_is_retired() {
        ServiceJournal journal = open();

        Stream.of(Cause.OVERRIDDEN, Cause.REGISTERED, Cause.LEFT, Cause.RETIRED, Cause.RESET, Cause.REGISTERED)
                .forEach(cause -> journal.add(next("orders", cause)));

        assertThat(LongStream.rangeClosed(1, 6).mapToObj(through -> journal.isExpected(REGISTRY, "orders", through)))
                .containsExactly(false, true, true, false, false, true);
    }
}
