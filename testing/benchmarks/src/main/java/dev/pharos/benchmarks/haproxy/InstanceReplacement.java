package dev.pharos.benchmarks.haproxy;

import dev.pharos.benchmarks.load.Latencies;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Replaces one instance by another, again and again, and measures how long clients still reach the old one. */
final class InstanceReplacement {
    private static final String SERVICE = "bench-shift";
    private static final int IN_A_ROW = 5;
    private static final int WARM_UP = 10;
    /** Lets the program finish one change before the next one. */
    private static final long PAUSE_MILLIS = 500;

    private final String endpoint;
    private final TemplateProcess process;
    private final PrintStream out;
    private final int port = TemplateProcess.freePort();
    private final ServerNameClient nameClient = new ServerNameClient(port);

    InstanceReplacement(String endpoint, TemplateProcess process, PrintStream out) {
        this.endpoint = endpoint;
        this.process = process;
        this.out = out;
    }

    void measure(int rounds) throws IOException, InterruptedException {
        List<NamedWebServer> origins = List.of(new NamedWebServer("0"), new NamedWebServer("1"));
        try (Client client = Client.connect(endpoint)) {
            client.kv()
                    .put(
                            Bytes.fromUtf8(DiscoveryKeys.defaults().settingsKey(SERVICE)),
                            DiscoveryJsonCodec.encode(new ServiceSettings(Map.of("port", "127.0.0.1:" + port))));
            client.kv().commit(Txn.of(put(0, origins, InstanceStatus.UP)));
            process.await(nameClient);
            long reloads = 0;
            Latencies latencies = new Latencies();
            for (int round = 1; round <= WARM_UP + rounds; round++) {
                if (round == WARM_UP + 1) {
                    reloads = process.count("reloaded");
                }
                long nanos = shift(client, round, origins);
                if (round > WARM_UP) {
                    latencies.record(nanos);
                }
            }
            out.printf(
                    Locale.ROOT,
                    "%d shifts, ms until only the new instance is asked: p50 %.0f, p99 %.0f, most %.0f; %d reloads%n",
                    rounds,
                    latencies.percentile(0.5) / 1e6,
                    latencies.percentile(0.99) / 1e6,
                    latencies.max() / 1e6,
                    process.count("reloaded") - reloads);
            client.kv().delete(Delete.prefix(DiscoveryKeys.defaults().servicePrefix(SERVICE)));
        } finally {
            origins.forEach(NamedWebServer::close);
        }
    }

    private long shift(Client client, int round, List<NamedWebServer> origins)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        client.kv()
                .commit(Txn.of(
                        put(round, origins, InstanceStatus.UP), put(round - 1, origins, InstanceStatus.DRAINING)));
        long shifted = begun;
        for (int row = 0; row < IN_A_ROW; row++) {
            if (!nameClient.ask().equals(round % 2 + "")) {
                row = -1;
                shifted = System.nanoTime();
            }
        }
        client.kv().delete(key(round - 1));
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        return shifted - begun;
    }

    private static String key(int round) {
        return DiscoveryKeys.defaults().key(SERVICE, KeyType.INSTANCE, "i" + round);
    }

    private static Put put(int round, List<NamedWebServer> origins, InstanceStatus status) {
        ServiceInstance instance = new ServiceInstance(
                SERVICE,
                "i" + round,
                "127.0.0.1",
                Map.of("http", origins.get(round % 2).port()),
                InstanceAttributes.EMPTY,
                ServiceInstance.DEFAULT_WEIGHT,
                status,
                Instant.EPOCH);
        return Put.of(Bytes.fromUtf8(key(round)), DiscoveryJsonCodec.encode(instance));
    }
}
