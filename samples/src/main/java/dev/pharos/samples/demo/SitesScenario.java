package dev.pharos.samples.demo;

import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.grpc.GrpcDiscovery;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.samples.TemporaryDirectory;
import dev.pharos.samples.demo.ChildProcessMain.Part;
import dev.pharos.samples.shop.StockService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The demo with two sites, a and b. Each has a registry and two instances of {@code stock}. An agent of b imports from
 * a, and a client in b calls the service while the instances in b are killed and replaced.
 */
final class SitesScenario {
    private static final String SERVICE = "stock";
    private static final int INSTANCES = 2;
    private static final long CALL_PAUSE_MILLIS = 5;

    private final EventLog log = new EventLog(System.out::println);
    private final ReadinessWait wait = new ReadinessWait(log);
    private long calls;
    private long failures;

    /** Returns the number of failed calls. */
    long play(int rounds) {
        log.add("starting sites a and b, each with its own registry");
        try (TemporaryDirectory directory = TemporaryDirectory.create("pharos-demo");
                Site a = new Site("a", directory.path());
                Site b = new Site("b", directory.path());
                JavaProcess agent =
                        JavaProcess.start(Part.AGENT, "agent", directory.path(), agentFlags(a, b, directory.path()))) {
            a.start(Map.of("export", "true"));
            b.start(Map.of("failover", "a", "min-instances", "2", "return-time", "8s"));
            ServiceView view = b.discovery.service(SERVICE);
            wait.awaitReady(() -> view.sites().stream()
                                    .filter(site -> site.available() == INSTANCES)
                                    .count()
                            == 2
                    ? List.of()
                    : List.of(agent.progress()));
            log.add("site b imports from site a; the console of site b is at "
                    + b.cluster.endpoints()[0] + "/ui/#/sites");
            ManagedChannel channel =
                    GrpcDiscovery.channel(b.discovery, SERVICE).usePlaintext().build();

            try {
                for (int round = 0; round < rounds; round++) {
                    runRound(b, view, channel);
                }
            } finally {
                channel.shutdownNow();
            }
        } catch (InterruptedException ctrlC) {
            // The demo ends as after the last round.
        }
        System.out.println(calls + " calls, " + failures + " failed");
        return failures;
    }

    private static List<String> agentFlags(Site a, Site b, Path directory) {
        return List.of(
                "--site=b",
                "--endpoints=" + b.cluster.endpoints()[0],
                "--import=a=" + a.cluster.endpoints()[0],
                "--data-dir=" + directory.resolve("agent"),
                "--services-dir=" + directory.resolve("services.d"),
                "--dns-addr=off",
                "--http-addr=off",
                "--listen-addr=off");
    }

    private void runRound(Site b, ServiceView view, Channel channel) throws InterruptedException {
        callUntil(view, channel, 1);
        log.add(b.instances.killOldest() + " killed; site b needs two instances to handle all its calls");
        callUntil(view, channel, 0.5);
        log.add(b.instances.killOldest() + " killed; all calls go to site a");
        callUntil(view, channel, 0);
        log.add("starting two new instances in site b; the calls return gradually");
        b.instances.start(INSTANCES);
        callUntil(view, channel, 1);
    }

    /** Calls until the caller's own site has had this share for two seconds. */
    private void callUntil(ServiceView view, Channel channel, double share) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
        for (int seconds = 0; seconds < 2; ) {
            boolean isReached = Math.abs(view.sites().get(0).share() - share) < 0.01;
            callForASecond(channel);
            seconds = isReached ? seconds + 1 : 0;
            if (System.nanoTime() - deadline > 0) {
                throw new DemoFailedException(
                        "the calls did not reach the expected distribution within ten minutes: " + view.sites());
            }
        }
    }

    private void callForASecond(Channel channel) throws InterruptedException {
        int localCalls = 0;
        int remoteCalls = 0;
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1); System.nanoTime() - end < 0; calls++) {
            try {
                if (StockService.find(channel, "anchor", CallOptions.DEFAULT.withWaitForReady())
                        .contains(SERVICE + "-b")) {
                    localCalls++;
                } else {
                    remoteCalls++;
                }
            } catch (StatusRuntimeException failure) {
                failures += Thread.currentThread().isInterrupted() ? 0 : 1;
            }
            Thread.sleep(CALL_PAUSE_MILLIS);
        }
        int bar = Math.round(20f * localCalls / Math.max(1, localCalls + remoteCalls));
        log.add("  calls from b: %3d to b [%s%s] %3d to a"
                .formatted(localCalls, "b".repeat(bar), "a".repeat(20 - bar), remoteCalls));
    }

    /** A registry of one member, and the instances that register there. */
    private final class Site implements AutoCloseable {
        final ClusterProcesses cluster;
        final Client client;
        final DiscoveryClient discovery;
        final ServiceProcesses instances;

        Site(String name, Path directory) {
            cluster = new ClusterProcesses(directory, name);
            client = Client.connect(cluster.endpoints());
            discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults().withSite(name));
            instances = new ServiceProcesses(
                    discovery.service(SERVICE, name), SERVICE + "-" + name, Part.STOCK, cluster, directory);
        }

        void start(Map<String, String> settings) throws InterruptedException {
            cluster.awaitAll(wait);
            instances.start(INSTANCES);
            instances.awaitAll(wait);
            discovery.admin().updateSettings(SERVICE, none -> new ServiceSettings(settings));
        }

        @Override
        public void close() {
            instances.close();
            discovery.close();
            client.close();
            cluster.close();
        }
    }
}
