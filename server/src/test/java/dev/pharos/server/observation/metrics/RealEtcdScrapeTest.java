package dev.pharos.server.observation.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.etcd.EtcdProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares {@code contract.tsv} with the metrics of the etcd installed on this machine, whatever its version. */
@Tag("long")
@Tag("etcd")
final class RealEtcdScrapeTest {
    /** Metrics of the Go runtime that have no counterpart in the JVM. */
    private static final Pattern GO_RUNTIME =
            Pattern.compile("go_(info|gc_go|sched_|memstats_(alloc_bytes_total|buck|frees"
                    + "|gc_sys|heap_objects|heap_released|last_gc|lookups|mallocs|mcache|mspan|next_gc|other|stack"
                    + "|sys_)).*");

    /**
     * Series of newer etcd releases: a method of the health service, and the names of whole stages of feature gates.
     */
    private static final Pattern NEWER = Pattern.compile(".*(grpc_method=List|name=All(Alpha|Beta)).*");

    /** Labels whose values differ between members or releases. */
    private static final Set<String> VARIABLE =
            Set.of("Local", "Remote", "server_id", "server_version", "cluster_version", "server_go_version");

    /** Names that etcd dropped before 3.6. */
    private static final Set<String> DROPPED = Set.of(
            "etcd_debugging_mvcc_db_total_size_in_bytes",
            "etcd_debugging_mvcc_delete_total",
            "etcd_debugging_mvcc_put_total",
            "etcd_debugging_mvcc_range_total",
            "etcd_debugging_mvcc_txn_total");

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void the_contract_lists_the_metrics_of_etcd_with_type_labels_and_buckets(@TempDir Path directory)
            throws IOException, InterruptedException {
        EtcdProcess.requireInstalled();
        Map<String, MetricContract> contract = MetricContract.byName();

        scrape(directory).families().forEach((name, family) -> {
            if (GO_RUNTIME.matcher(name).matches()
                    || DROPPED.contains(name)
                    || family.type().equals("summary")) {
                return;
            }
            MetricContract line = contract.get(name);
            assertThat(line).as(name).isNotNull();
            assertThat(line.type()).as(name).isEqualTo(family.type());
            assertThat(family.labelNames()).as(name).containsExactly(line.labels());
            if (family.type().equals("histogram")) {
                assertThat(family.bounds()).as(name).containsExactly(line.bounds());
            }
        });
    }

    @Test
    void a_new_member_has_all_series_of_a_new_etcd(@TempDir Path directory) throws IOException, InterruptedException {
        EtcdProcess.requireInstalled();
        Set<String> etcd = series(scrape(Files.createDirectory(directory.resolve("etcd"))));

        try (LocalCluster cluster = LocalCluster.start(directory.resolve("pharos"), "--metrics=extensive")) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.clientUrl() + "/metrics"))
                    .build();
            String ours = client.send(request, BodyHandlers.ofString()).body();
            assertThat(series(Exposition.parse(ours))).containsAll(etcd);
        }
    }

    /** All series by name and labels, without those that this server can't have. */
    private static Set<String> series(Exposition scrape) {
        Set<String> series = new TreeSet<>();
        scrape.families().forEach((name, family) -> {
            if (GO_RUNTIME.matcher(name).matches() || DROPPED.contains(name)) {
                return;
            }
            family.samples().stream()
                    .filter(sample -> !sample.labels().containsKey("quantile"))
                    .map(RealEtcdScrapeTest::seriesName)
                    .filter(each -> !NEWER.matcher(each).matches())
                    .forEach(series::add);
        });
        return series;
    }

    private static String seriesName(Exposition.Sample sample) {
        Map<String, String> labels = new TreeMap<>(sample.labels());
        labels.replaceAll((label, value) -> VARIABLE.contains(label) ? "*" : value);
        return sample.name() + labels;
    }

    private Exposition scrape(Path directory) throws InterruptedException {
        try (EtcdProcess etcd =
                EtcdProcess.builder(directory).flags("--metrics=extensive").launch()) {
            return awaitLeader(etcd, URI.create(etcd.clientUrl() + "/metrics"));
        }
    }

    private Exposition awaitLeader(EtcdProcess etcd, URI metrics) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (true) {
            assertThat(etcd.isAlive()).as("etcd runs").isTrue();
            assertThat(System.nanoTime()).as("etcd leads in the end").isLessThan(deadline);
            try {
                HttpRequest request = HttpRequest.newBuilder(metrics).build();
                HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
                if (response.body().contains("\netcd_server_is_leader 1\n")) {
                    return Exposition.parse(response.body());
                }
            } catch (IOException e) {
                // etcd doesn't listen yet.
                Thread.onSpinWait();
            }
        }
    }
}
