package dev.pharos.samples.demo;

import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.samples.demo.ChildProcessMain.Part;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The instances of one service, each in its own process. One thread starts and stops them; other threads may read. */
final class ServiceProcesses implements AutoCloseable {
    private final ServiceView view;
    private final String idPrefix;
    private final Part part;
    private final ClusterProcesses cluster;
    private final Path directory;
    /** The running processes by their numbers, oldest first. */
    private final ConcurrentSkipListMap<Integer, JavaProcess> running = new ConcurrentSkipListMap<>();

    private int started;

    /**
     * Creates a service without instances.
     *
     * @param part a component whose arguments are its id and the endpoints of the registry
     */
    ServiceProcesses(ServiceView view, String idPrefix, Part part, ClusterProcesses cluster, Path directory) {
        this.view = view;
        this.idPrefix = idPrefix;
        this.part = part;
        this.cluster = cluster;
        this.directory = directory;
    }

    ServiceView view() {
        return view;
    }

    private String id(int number) {
        return idPrefix + number;
    }

    /** Starts this many more instances without waiting. */
    void start(int count) {
        for (int i = 0; i < count; i++) {
            started++;
            String id = id(started);
            List<String> arguments =
                    Stream.concat(Stream.of(id), Stream.of(cluster.endpoints())).toList();
            running.put(started, JavaProcess.start(part, id, directory, arguments));
        }
    }

    /** Waits until all running instances accept calls. */
    void awaitAll(ReadinessWait wait) throws InterruptedException {
        wait.awaitReady(() -> {
            Set<String> available = view.snapshot().available().stream()
                    .map(ServiceInstance::id)
                    .collect(Collectors.toSet());
            return running.values().stream()
                    .filter(process -> !available.contains(process.name()))
                    .map(JavaProcess::progress)
                    .toList();
        });
    }

    /** Kills the oldest instance, which has no time to deregister. */
    String killOldest() {
        Map.Entry<Integer, JavaProcess> oldest = running.pollFirstEntry();
        oldest.getValue().close();
        return id(oldest.getKey());
    }

    /** Stops the oldest instance with SIGTERM, and waits until it has finished its calls and exited. */
    void drainOldest() throws InterruptedException {
        running.firstEntry().getValue().stop();
        running.pollFirstEntry();
    }

    /** The status of an instance for the page. */
    String statusOf(ServiceInstance instance) {
        boolean isRunning =
                running.keySet().stream().anyMatch(number -> id(number).equals(instance.id()));
        return isRunning || !instance.isAvailable() ? instance.status().text() : "killed";
    }

    @Override
    public void close() {
        running.values().forEach(JavaProcess::close);
    }
}
