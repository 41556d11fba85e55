package dev.pharos.benchmarks.haproxy;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.ServiceSettings;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures requests during scaling: instances register and leave while {@code wrk} sends requests as fast as it can.
 */
final class ScalingLoad {
    private static final String SERVICE = "bench-scale";
    private static final int FEWEST = 2;
    private static final int MAX = 8;
    private static final long PAUSE_MILLIS = 200;

    private final String endpoint;
    private final TemplateProcess process;
    private final PrintStream out;
    private final int port = TemplateProcess.freePort();
    private final Deque<Instance> running = new ArrayDeque<>();
    private int started;

    /** A registered instance of the service with its web server. */
    private record Instance(NamedWebServer server, Registration registration) {
        /** Leaves the registry before stopping the server, as programs should do. */
        void leave() {
            registration.close();
            server.close();
        }
    }

    ScalingLoad(String endpoint, TemplateProcess process, PrintStream out) {
        this.endpoint = endpoint;
        this.process = process;
        this.out = out;
    }

    void measure(int events) throws IOException, InterruptedException {
        try (DiscoveryClient discovery = DiscoveryClient.connect(endpoint)) {
            discovery
                    .admin()
                    .updateSettings(SERVICE, former -> new ServiceSettings(Map.of("port", "127.0.0.1:" + port)));
            while (running.size() < FEWEST) {
                addInstance(discovery);
            }
            process.await(new ServerNameClient(port));
            long reloads = process.count("reloaded");
            long commands = process.count("commands");
            Process load = load(events);
            boolean grows = true;
            for (int event = 0; event < events; event++) {
                if (grows) {
                    addInstance(discovery);
                } else {
                    running.remove().leave();
                }
                grows = grows ? running.size() < MAX : running.size() <= FEWEST;
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
            boolean isUnderLoad = load.isAlive();
            new ProcessBuilder("kill", "-INT", "" + load.pid()).start().waitFor();
            out.print(new String(load.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            out.println(events + " events" + (isUnderLoad ? "" : ", the last ones without load") + ": "
                    + (process.count("commands") - commands) + " times by commands, "
                    + (process.count("reloaded") - reloads) + " reloads");
            running.forEach(Instance::leave);
        }
    }

    private void addInstance(DiscoveryClient discovery) {
        started++;
        NamedWebServer server = new NamedWebServer("i" + started);
        Registration registration = discovery.register(RegistrationRequest.of(SERVICE)
                .withId("i" + started)
                .withHost("127.0.0.1")
                .withPort("http", server.port())
                .withDrainTimeout(Duration.ofMillis(500)));
        running.add(new Instance(server, registration));
    }

    /** Starts {@code wrk} for longer than needed. It is stopped after the last event. */
    private Process load(int events) throws IOException {
        return new ProcessBuilder(List.of(
                        "wrk",
                        "--threads",
                        "1",
                        "--connections",
                        "20",
                        "--duration",
                        events + 60 + "s",
                        "--latency",
                        "http://127.0.0.1:" + port))
                .redirectErrorStream(true)
                .start();
    }
}
