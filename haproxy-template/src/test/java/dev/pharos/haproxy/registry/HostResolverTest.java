package dev.pharos.haproxy.registry;

import static dev.pharos.haproxy.TestSnapshots.instance;
import static dev.pharos.haproxy.TestSnapshots.members;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class HostResolverTest {
    private final CompletableFuture<List<String>> lateAnswer = new CompletableFuture<>();
    private final Semaphore changes = new Semaphore(0);
    private Path file;
    private HostResolver resolver;

    @BeforeEach
    void createResolver(@TempDir Path folder) {
        file = folder.resolve("hosts.json");
        resolver = new HostResolver(
                name -> name.equals("slow") ? lateAnswer.join() : List.of("10.0.0.1"), file, changes::release);
    }

    private ServiceInstance resolve(String service) {
        Map<String, ServiceSnapshot> services = new TreeMap<>();
        for (String name : List.of("slow", "swift")) {
            services.put(name, members(instance(name, "i", 1).withAddress(name, Map.of("http", 1))));
        }
        resolver.resolve(services);
        return services.get(service).find("i").orElseThrow();
    }

    private void awaitHost(String service, String host) throws InterruptedException {
        while (!resolve(service).host().equals(host)) {
            changes.acquire();
        }
    }

    @Test
    void a_name_without_an_answer_only_delays_its_own_service() throws InterruptedException {
        // Only the first call waits long.
        resolver.resolve(new TreeMap<>());
        awaitHost("swift", "10.0.0.1");
        assertThat(resolve("swift").attributes().metadata()).containsEntry(HostResolver.HOST_NAME, "swift");
        assertThat(resolve("slow").host()).isEqualTo("slow");
        lateAnswer.complete(List.of("10.0.0.2"));
        awaitHost("slow", "10.0.0.2");
    }

    @Test
    void a_name_keeps_its_address_after_a_restart_without_dns() throws InterruptedException {
        lateAnswer.complete(List.of());
        awaitHost("swift", "10.0.0.1");
        resolver = new HostResolver(name -> List.of(), file, changes::release);
        assertThat(resolve("swift").host()).isEqualTo("10.0.0.1");
    }
}
