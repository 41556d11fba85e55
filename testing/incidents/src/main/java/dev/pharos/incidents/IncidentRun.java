package dev.pharos.incidents;

import dev.pharos.incidents.Caller.Route;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** The registries, the proxy and the callers, and the incidents that happen to the services between them. */
final class IncidentRun {
    private static final String HOST = "10.9.0.1";
    private static final String CONSUL = "http://127.0.0.1:8500/v1/";
    /** Outlasts the slow start of new instances. */
    private static final long WARM_UP_MILLIS = 10_000;

    private static final long MEASURED_MILLIS = 30_000;

    private final Path directory;
    private final String consulProgram;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Route, ChildProcess> callers = new EnumMap<>(Route.class);
    private final List<ChildProcess> registries = new ArrayList<>();
    private final AtomicInteger ports = new AtomicInteger(10_000);
    /** Hosts the instances to which nothing happens. */
    private final ChildProcess survivors;

    private ChildProcess proxy;
    private int trials;

    /** The bad calls of one path in one trial. */
    record Cost(Incident incident, Route route, int failed, int slow, int misrouted) {}

    IncidentRun(Path directory, String consulProgram) throws IOException, InterruptedException {
        this.directory = directory;
        this.consulProgram = consulProgram;
        ChildProcess.shell("ip link set lo up; ip address add " + HOST + "/32 dev lo");
        startRegistries();
        this.proxy = startProxy();
        this.survivors = ChildProcess.program(directory, "survivors", List.of(), Backend.class);
        startCallers();
    }

    private static String bin(String name) {
        return Path.of(System.getProperty("pharos.home"), "bin", name).toString();
    }

    private void startRegistries() throws IOException, InterruptedException {
        String url = "http://" + Backend.REGISTRY;
        registries.add(ChildProcess.server(
                directory,
                "pharos",
                bin("pharos"),
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url));
        registries.add(
                ChildProcess.server(directory, "consul-agent", consulProgram, "agent", "-dev", "-log-level=err"));
        awaitPage(url + "/health");
        awaitPage(CONSUL + "catalog/services");
    }

    private ChildProcess startProxy() throws IOException, InterruptedException {
        ChildProcess started = ChildProcess.server(
                directory,
                "haproxy-template",
                bin("haproxy-template"),
                "--endpoints=" + Backend.REGISTRY,
                "--home=" + directory.resolve("lb"),
                "--exec",
                "--set=http=127.0.0.1:" + Caller.PROXY_PORT);
        awaitPage("http://127.0.0.1:8404/");
        return started;
    }

    private void startCallers() throws IOException {
        for (Route route : Route.values()) {
            ChildProcess caller =
                    ChildProcess.program(directory, route.name().toLowerCase(Locale.ROOT), List.of(), Caller.class);
            callers.put(route, caller);
            caller.ask("route", route);
        }
    }

    private void awaitPage(String url) throws IOException, InterruptedException {
        ChildProcess.shell(
                "curl --silent --fail --noproxy '*' --retry 300 --retry-delay 1 --retry-all-errors --output /dev/null "
                        + url);
    }

    private void tellConsul(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(CONSUL + "agent/service/" + path))
                        .PUT(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException("Consul rejects " + path + ": " + response.body());
        }
    }

    /** Runs incidents at the same time, each in a service of its own. One that needs an outage must run alone. */
    List<Cost> run(List<Incident> incidents, int instances, int perSecond) throws IOException, InterruptedException {
        if (registries.isEmpty()) {
            startRegistries();
        }
        List<Trial> running = new ArrayList<>();
        for (Incident incident : incidents) {
            running.add(new Trial(incident, instances, perSecond));
        }
        for (Trial trial : running) {
            trial.startLoad();
        }
        Thread.sleep(WARM_UP_MILLIS);
        for (Trial trial : running) {
            trial.strike();
        }
        Thread.sleep(MEASURED_MILLIS + Caller.TIMEOUT.toMillis() + 500);
        List<Cost> costs = new ArrayList<>();
        for (Trial trial : running) {
            costs.addAll(trial.finish());
        }
        return costs;
    }

    private final class Trial {
        private final int number = ++trials;
        private final String service = "service" + number;
        private final Incident incident;
        private final int perSecond;
        private final ChildProcess victim;
        private final List<Integer> victimPorts = new ArrayList<>();
        private final Set<Route> failedFirstCalls = EnumSet.noneOf(Route.class);
        private long struckAt;

        Trial(Incident incident, int instances, int perSecond) throws IOException, InterruptedException {
            this.incident = incident;
            this.perSecond = perSecond;
            boolean isRemote = incident == Incident.DROPPED_PACKETS;
            this.victim = ChildProcess.program(
                    directory, service, isRemote ? List.of("unshare", "--net") : List.of(), Backend.class);
            victim.ask(incident == Incident.TERM_WITH_HOOK ? "hook" : "ready");
            String host = isRemote ? connectHost() : HOST;
            for (int i = 0; i < incident.survivors(instances); i++) {
                start(survivors, service, HOST, ports.addAndGet(2));
            }
            for (int i = 0; i < incident.victims(instances); i++) {
                victimPorts.add(ports.addAndGet(2));
                start(victim, service, host, victimPorts.get(i));
            }
            if (incident == Incident.COLD) {
                // Loads the classes before the measurement.
                start(victim, "other-" + service, HOST, ports.addAndGet(2));
            }
        }

        /** The permanent neighbor keeps the kernel from reporting that the host has become unreachable. */
        private String connectHost() throws IOException, InterruptedException {
            ChildProcess.shell("""
                    n=%d pid=%d
                    ip link add v$n type veth peer name eth0 address 02:00:00:00:00:02 netns $pid
                    ip address add 10.9.$n.1/24 dev v$n
                    ip link set v$n up
                    ip neighbor add 10.9.$n.2 lladdr 02:00:00:00:00:02 dev v$n
                    nsenter -n -t $pid sh -ec "ip link set lo up; ip link set eth0 up
                        ip address add 10.9.$n.2/24 dev eth0; ip route add default via 10.9.$n.1"
                    """.formatted(number % 250 + 1, victim.pid()));
            return "10.9." + (number % 250 + 1) + ".2";
        }

        /** Consul gets the check of Spring Cloud's starter. Instances that start later have to pass it first. */
        private void start(ChildProcess process, String name, String host, int port)
                throws IOException, InterruptedException {
            process.ask("start", name, host, port);
            tellConsul("register", """
                    {"ID": "%1$s-%3$d", "Name": "%1$s", "Address": "%2$s", "Port": %3$d,
                     "Check": {"HTTP": "http://%2$s:%3$d/health", "Interval": "10s", "Status": "%4$s"}}
                    """.formatted(name, host, port, struckAt == 0 ? "passing" : "critical"));
        }

        /** The first call of a JVM loads many classes, so the load begins after it. */
        void startLoad() throws IOException {
            for (Map.Entry<Route, ChildProcess> caller : callers.entrySet()) {
                if (!Boolean.parseBoolean(caller.getValue().ask("call", service)) && struckAt != 0) {
                    failedFirstCalls.add(caller.getKey());
                }
            }
            struckAt = struckAt == 0 ? 0 : System.currentTimeMillis();
            for (ChildProcess caller : callers.values()) {
                caller.ask("load", service, perSecond);
            }
        }

        void strike() throws IOException, InterruptedException {
            if (incident.needsOutage()) {
                registries.forEach(ChildProcess::close);
                registries.clear();
            }
            struckAt = System.currentTimeMillis();
            switch (incident) {
                case NONE, STATUS_500, STATUS_503, HALF_503, SLOW, HUNG -> victim.ask("sicken", incident);
                case TERM_WITH_HOOK -> {
                    tellConsul("deregister/" + service + "-" + victimPorts.get(0), "");
                    victim.signal("TERM");
                }
                case TERM, STOP -> victim.signal(incident.name());
                case KILL, KILL_IN_OUTAGE -> victim.close();
                case COLD -> {
                    victim.ask("sicken", incident);
                    start(victim, service, HOST, ports.addAndGet(2));
                }
                case DROPPED_PACKETS ->
                    ChildProcess.shell("nsenter -n -t " + victim.pid() + " ip address flush dev eth0");
                case REPLACED, PORT_REUSED, PORTS_REUSED, ONLY_PORT_REUSED -> replaceVictims();
                case RESTART_IN_OUTAGE -> {
                    callers.values().forEach(ChildProcess::close);
                    proxy.close();
                    startCallers();
                    proxy = startProxy();
                    startLoad();
                }
            }
        }

        private void replaceVictims() throws IOException, InterruptedException {
            victim.close();
            for (int port : victimPorts) {
                if (incident == Incident.REPLACED) {
                    start(survivors, service, HOST, ports.addAndGet(2));
                } else {
                    start(survivors, "other-" + service, HOST, port);
                }
            }
        }

        List<Cost> finish() throws IOException {
            List<Cost> costs = new ArrayList<>();
            for (Map.Entry<Route, ChildProcess> caller : callers.entrySet()) {
                int[] counts = Arrays.stream(caller.getValue()
                                .ask("report", service, struckAt, struckAt + MEASURED_MILLIS)
                                .split(" ", -1))
                        .mapToInt(Integer::parseInt)
                        .toArray();
                costs.add(new Cost(
                        incident,
                        caller.getKey(),
                        counts[0] + (failedFirstCalls.contains(caller.getKey()) ? 1 : 0),
                        counts[1],
                        counts[2]));
            }
            victim.close();
            return costs;
        }
    }
}
