package dev.pharos.benchmarks.discovery;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.value.Bytes;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Measures what a service with very many instances costs a client that begins to follow it. */
final class LargeService {
    private static final String SERVICE = "large";
    private static final int TOGETHER = 100;

    private final String endpoint;
    private final PrintStream out;

    LargeService(String endpoint, PrintStream out) {
        this.endpoint = endpoint;
        this.out = out;
    }

    void measure(int instances) {
        try (Client client = Client.connect(endpoint)) {
            fill(client, instances);
        }
        long before = usedBytes();
        long begun = System.nanoTime();
        try (Client client = Client.connect(endpoint)) {
            DiscoveryClient discovery = DiscoveryClient.of(
                    client, DiscoveryOptions.defaults().withoutDrainAcks().withMaxServiceBytes(1L << 30));
            ServiceView view = discovery.service(SERVICE);
            CompletableFuture<Long> seen = new CompletableFuture<>();
            view.addListener((former, snapshot) -> {
                if (snapshot.size() >= instances) {
                    seen.complete(System.nanoTime());
                }
            });
            double seconds = (seen.join() - begun) / 1e9;
            long bytes = usedBytes() - before;
            out.printf(
                    Locale.ROOT,
                    "%d instances: seen %.2f s after the client was made, %.0f MB of heap%n",
                    view.snapshot().size(),
                    seconds,
                    bytes / 1e6);
            discovery.close();
        }
    }

    private static void fill(Client client, int instances) {
        List<Operation> some = new ArrayList<>();
        for (int i = 0; i < instances; i++) {
            ServiceInstance instance = new ServiceInstance(
                    SERVICE,
                    "10." + i / 65_536 + "." + i / 256 % 256 + "." + i % 256 + ":8080",
                    "10." + i / 65_536 + "." + i / 256 % 256 + "." + i % 256,
                    Map.of("http", 8080),
                    InstanceAttributes.EMPTY.withZone("zone-" + i % 3).withVersion("1.0"),
                    ServiceInstance.DEFAULT_WEIGHT,
                    InstanceStatus.UP,
                    Instant.EPOCH);
            some.add(Put.of(
                    Bytes.fromUtf8(DiscoveryKeys.defaults().key(SERVICE, KeyType.INSTANCE, instance.id())),
                    DiscoveryJsonCodec.encode(instance)));
            if (some.size() == TOGETHER || i == instances - 1) {
                client.kv().commit(Txn.of(some.toArray(Operation[]::new)));
                some.clear();
            }
        }
    }

    private static long usedBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
