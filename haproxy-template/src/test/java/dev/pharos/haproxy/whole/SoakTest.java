package dev.pharos.haproxy.whole;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.RateLimiter;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TemplateProcess;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.value.Bytes;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A member that nobody looks after. Instances are replaced, and a proxy publishes its configuration, until they have
 * filled the quota nine times; a modest fleet takes about a year for that. An hour lasts two seconds here.
 */
@Timeout(1200)
@Tag("nightly")
@Isolated("it measures the heap of this JVM")
final class SoakTest {
    private static final int QUOTA = 128 << 20;
    private static final int FILLS = 9;
    private static final int SERVICES = 5;

    /** Both sizes rise and fall with the snapshots of the log. */
    private static final int SAMPLES_PER_FILL = 4;

    private static final int CHANGE_BYTES = 64 << 10;

    /** In an "hour", that is a sixteenth of the quota. */
    private static final int CHANGES_PER_SECOND = 64;

    @TempDir
    private Path folder;

    private record Sizes(long disk, long heap) {}

    @Test
    void no_write_is_rejected_and_disk_and_memory_level_off() throws Exception {
        RealHaproxy.program();
        Path data = folder.resolve("data");
        List<Sizes> sizes = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.start(
                        data, "--quota-backend-bytes=" + QUOTA, "--auto-compaction-min-retention=2s");
                Client client = Client.connect(cluster.endpoint());
                TemplateProcess proxy = TemplateProcess.start(
                        folder.resolve("home"), cluster.endpoint(), "--publish=edge", "--wait=2s", "--wait-most=2s")) {
            RateLimiter rate = RateLimiter.create(CHANGES_PER_SECOND);
            Random random = new Random(1);
            int change = 0;
            while (sizes.size() < FILLS * SAMPLES_PER_FILL) {
                for (int end = change + QUOTA / CHANGE_BYTES / SAMPLES_PER_FILL; change < end; change++) {
                    rate.acquire();
                    client.kv().commit(replacement(change, random));
                }
                System.gc();
                sizes.add(new Sizes(
                        sizeOf(data.toFile()),
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()));
            }
            try (TestWebServer last = TestWebServer.start("a")) {
                client.kv().put("discovery/last/instances/a", instanceAt(last.port()));
                proxy.awaitServers("last", Set.of("a"));
            }
            assertThat(client.kv().get(Get.prefix("pharos.haproxy/")).count()).isPositive();
        }

        int third = sizes.size() / 3;
        for (ToLongFunction<Sizes> size : List.<ToLongFunction<Sizes>>of(Sizes::disk, Sizes::heap)) {
            long before = sizes.subList(third, 2 * third).stream()
                    .mapToLong(size)
                    .max()
                    .orElseThrow();
            assertThat(sizes.subList(2 * third, 3 * third).stream()
                            .mapToLong(size)
                            .min()
                            .orElseThrow())
                    .as(sizes.toString())
                    .isLessThan(before + before / 20);
        }
    }

    /** Each instance has a new id, so that deleted keys pile up. The ballast stands for hundreds of other changes. */
    private static Txn replacement(int change, Random random) {
        byte[] ballast = new byte[CHANGE_BYTES];
        random.nextBytes(ballast);
        String prefix = "discovery/s" + change % SERVICES + "/instances/i";
        return Txn.of(
                Put.of(prefix + change, instanceAt(1)),
                Delete.key(prefix + (change - 2 * SERVICES)),
                Put.of(Bytes.fromUtf8("ballast"), Bytes.copyOf(ballast)));
    }

    private static String instanceAt(int port) {
        return "{\"host\":\"127.0.0.1\",\"ports\":{\"http\":" + port + "}}";
    }

    private static long sizeOf(File file) {
        File[] files = file.listFiles();
        return files == null
                ? file.length()
                : Stream.of(files).mapToLong(SoakTest::sizeOf).sum();
    }
}
