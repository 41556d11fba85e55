package dev.pharos.benchmarks.haproxy;

import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.render.Template;
import dev.pharos.haproxy.render.TemplateRenderer;
import dev.pharos.haproxy.runtime.RunningHaproxy;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions.ServerUpdates;
import dev.pharos.haproxy.runtime.UpdatePlan;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Measures the shipped templates with very many services, and a change of one instance among them. */
final class LargeConfig {
    private static final int ROUNDS = 50;

    private final Path folder;
    private final ConfigValidator validator;
    private final PrintStream out;

    /**
     * Creates the measurement.
     *
     * @param check the value for the program's option {@code --check}
     */
    LargeConfig(Path folder, String check, PrintStream out) {
        this.folder = folder;
        this.validator = new ConfigValidator(check);
        this.out = out;
    }

    void measure(int services, int instances) throws IOException, InterruptedException {
        RegistrySnapshot before = registrySnapshot(services, instances);
        RegistrySnapshot after = before.with(name(0), before.members(name(0)).with(instance(name(0), 0, 50)));
        TemplateRenderer renderer = new TemplateRenderer(
                List.of(template("haproxy.cfg"), template("routes.map")),
                Map.of(
                        "socket", folder.resolve("stats.sock").toString(),
                        "state", folder.resolve("haproxy.state").toString()),
                Map.of());
        out.println(services + " services with " + instances + " instances each, ms:");
        List<TextFile> files = time("rendered", () -> renderer.render(before).files());
        String text = files.get(0).text();
        String changed = renderer.render(after).files().get(0).text();
        measureValidation(files);
        try (RunningHaproxy proxy = RunningHaproxy.open(
                RunningHaproxyOptions.master(folder.resolve("none").toString()).withServers(ServerUpdates.STATIC))) {
            UpdatePlan plan = time("one change planned", () -> proxy.plan(text, changed));
            if (plan.steps().size() != 1) {
                throw new LoadException("the plan is " + plan.lines(), null);
            }
        }
    }

    private Template template(String name) {
        return new Template(Template.SHIPPED + name, folder.resolve(name));
    }

    private void measureValidation(List<TextFile> files) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        CommandResult commandResult = validator.validate(files);
        out.printf(
                Locale.ROOT,
                "  %s by HAProxy's check after %.0f%n",
                commandResult.isAccepted() ? "accepted" : "refused",
                (System.nanoTime() - begun) / 1e6);
    }

    /** Runs the work and prints its duration. Also prints the processor time, because other processes may be busy. */
    private <T> T time(String what, Supplier<T> work) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long[] nanos = new long[ROUNDS];
        long[] processor = new long[ROUNDS];
        T result = work.get();
        for (int round = 0; round < ROUNDS; round++) {
            long begun = System.nanoTime();
            long used = threads.getCurrentThreadCpuTime();
            result = work.get();
            processor[round] = threads.getCurrentThreadCpuTime() - used;
            nanos[round] = System.nanoTime() - begun;
        }
        Arrays.sort(nanos);
        Arrays.sort(processor);
        out.printf(
                Locale.ROOT,
                "  %s: median %.1f, most %.1f, median of processor time %.1f%n",
                what,
                nanos[ROUNDS / 2] / 1e6,
                nanos[ROUNDS - 1] / 1e6,
                processor[ROUNDS / 2] / 1e6);
        return result;
    }

    private static RegistrySnapshot registrySnapshot(int services, int instances) {
        TreeMap<String, ServiceSnapshot> all = new TreeMap<>();
        for (int i = 0; i < services; i++) {
            ServiceSnapshot snapshot = ServiceSnapshot.EMPTY;
            for (int j = 0; j < instances; j++) {
                snapshot = snapshot.with(instance(name(i), j, ServiceInstance.DEFAULT_WEIGHT));
            }
            all.put(name(i), snapshot);
        }
        return new RegistrySnapshot(1, all, RegistrySnapshot.EMPTY.folders());
    }

    private static String name(int number) {
        return "service-" + number;
    }

    private static ServiceInstance instance(String service, int number, int weight) {
        return new ServiceInstance(
                service,
                service + "-" + number,
                "10.0.0." + number,
                Map.of("http", 8080),
                InstanceAttributes.EMPTY,
                weight,
                InstanceStatus.UP,
                Instant.EPOCH);
    }
}
