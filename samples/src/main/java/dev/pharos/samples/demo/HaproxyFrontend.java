package dev.pharos.samples.demo;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.haproxy.runtime.ControlSocket;
import dev.pharos.samples.demo.ChildProcessMain.Part;
import dev.pharos.samples.shop.ShopClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** HAProxy, configured from the registry, so that the client doesn't need the registry. */
final class HaproxyFrontend implements Frontend {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Columns of {@code show stat}. */
    private static final int NAME = 1;

    private static final int SESSIONS = 7;
    private static final int STATE = 17;
    private static final int RATE = 33;

    private final DiscoveryClient discovery;
    private final JavaProcess process;
    private final ControlSocket stats;
    private final ShopClient client;

    private HaproxyFrontend(DiscoveryClient discovery, JavaProcess process, ControlSocket stats, ShopClient client) {
        this.discovery = discovery;
        this.process = process;
        this.stats = stats;
        this.client = client;
    }

    /** The path of the installed HAProxy. */
    static Optional<Path> installed() {
        String directories = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/usr/local/sbin";
        return Stream.of(directories.split(":"))
                .map(directory -> Path.of(directory, "haproxy"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Starts HAProxy without waiting. */
    static HaproxyFrontend start(ClusterProcesses cluster, DiscoveryClient discovery, Path directory) {
        Path installed = installed().orElseThrow();
        URI address = URI.create(ClusterProcesses.freeUrl());
        Path homeDirectory = directory.resolve("haproxy");
        List<String> arguments = List.of(
                "--home=" + homeDirectory,
                "--exec=" + installed,
                // The client keeps its connection open, so a longer drain would only delay the end of the demo.
                "--drain=2s",
                "--check=" + installed + " -c -f {file}",
                "--endpoints=" + String.join(",", cluster.endpoints()),
                "--set=http=" + address.getAuthority(),
                "--set=stats=" + URI.create(ClusterProcesses.freeUrl()).getAuthority());
        return new HaproxyFrontend(
                discovery,
                JavaProcess.start(Part.HAPROXY, "haproxy-template", directory, arguments),
                ControlSocket.ofWorker(
                        homeDirectory.resolve("haproxy-stats.sock").toString()),
                ShopClient.at(address));
    }

    @Override
    public ShopClient client() {
        return client;
    }

    @Override
    public void awaitService(ReadinessWait wait) throws InterruptedException {
        // Requests for the host 127.0.0.1 go to the shop.
        discovery.admin().updateSettings("shop", old -> new ServiceSettings(Map.of("hosts", "127.0.0.1")));
        wait.awaitReady(() -> client.isReachable() ? List.of() : List.of(process.progress()));
    }

    @Override
    public List<String> lines() {
        return servers()
                .map(server -> "  %-10s %-10s %4s calls/s, %s since it was added"
                        .formatted(
                                server[NAME], server[STATE].toLowerCase(Locale.ROOT), server[RATE], server[SESSIONS]))
                .toList();
    }

    /** The statistics of the shop's servers; empty while HAProxy doesn't respond. */
    private Stream<String[]> servers() {
        try {
            return stats.ask("show stat shop 4 -1", TIMEOUT)
                    .lines()
                    .filter(line -> line.startsWith("shop,"))
                    .map(line -> line.split(",", -1));
        } catch (IOException unavailable) {
            return Stream.empty();
        }
    }

    @Override
    public void close() {
        client.close();
        try {
            process.stop();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        process.close();
    }
}
