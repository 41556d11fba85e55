package dev.pharos.cli.pharos.config;

import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigQuestion;
import dev.pharos.formats.internal.config.ConfigQuestion.Kind;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Applies a change to a few instances, and monitors their health. All keys that it writes have its lease, so the
 * instances revert when it is closed or this process dies.
 */
final class Canary implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(10);
    static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** How long an instance that is short of CPU time may take to respond, or to apply a change. */
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);

    /** After this, a file without volunteers is taken to have no readers. */
    private static final Duration VOLUNTEER_TIMEOUT = ConfigQuestion.VOLUNTEER_TIME.plusSeconds(3);

    /** The change must not be published. */
    static final class FailedException extends Exception {
        private static final long serialVersionUID = 1;

        FailedException(String reason) {
            super(reason);
        }
    }

    private final ConfigStore store;
    private final ShutdownSignals signals;
    private final Consumer<String> out;
    private final KeepAliveLease lease;
    private final String token = ConfigMarker.newToken();

    /** The names of the canaries by APPLICATION/ID, and the IDs of those that read each file. */
    private final Map<String, String> chosen = new TreeMap<>();

    private final Map<String, Set<String>> readers = new TreeMap<>();

    Canary(ConfigStore store, ShutdownSignals signals, Consumer<String> out) {
        this.store = store;
        this.signals = signals;
        this.out = out;
        this.lease = store.cluster
                .client()
                .leases()
                .withTimeout(store.cluster.timeout())
                .keepAlive(TTL);
    }

    /**
     * Returns normally if the canaries stay healthy for the whole time.
     *
     * @param count how many instances are to try each changed file
     */
    void run(List<String> changed, Map<String, Bytes> target, int count, Duration time)
            throws InterruptedException, FailedException {
        choose(changed, count);
        store.run(ConfigState.inBatches(changed.stream()
                .map(file -> ConfigState.put(
                        new ConfigMarker(file, ConfigMarker.Kind.NEXT, token).key(),
                        ConfigMarker.encodeNext(Optional.ofNullable(target.get(file))),
                        lease.id()))
                .toList()));
        if (chosen.size() < count) {
            out.accept("Only " + chosen.size() + " healthy instances responded, so all of them are canaries.");
        }
        out.accept("Testing the change for " + GoDuration.format(time) + " on " + String.join(", ", chosen.values())
                + ".");
        askCanaries(Kind.TRY, token);
        try {
            awaitAll(
                    "did not apply the change in time",
                    report -> report.state().trial().equals(token));
            reportsOfCanaries().values().stream()
                    .map(ConfigReport::remark)
                    .filter(text -> !text.isEmpty())
                    .distinct()
                    .forEach(text -> out.accept("Part of the change is not tested: " + text + "."));
            for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; pause()) {
                requireAlive(checkHealth());
            }
            // A process that hangs keeps its report for a while.
            String confirmation = ConfigMarker.newToken();
            askCanaries(Kind.REPORT, confirmation);
            awaitAll(
                    "stopped responding",
                    report -> report.state().trial().equals(token) && answers(report, confirmation));
        } catch (FailedException failure) {
            revert();
            throw failure;
        }
    }

    private void choose(List<String> changed, int count) throws InterruptedException, FailedException {
        // A token for each file, so that only its readers can volunteer for it.
        List<ConfigMarker> open = new ArrayList<>();
        changed.forEach(file -> open.add(new ConfigMarker(file, ConfigMarker.Kind.ASK, ConfigMarker.newToken())));
        store.run(ConfigState.inBatches(open.stream()
                .map(call -> ask(call, new ConfigQuestion(Kind.VOLUNTEER, List.of())))
                .toList()));
        long start = System.nanoTime();
        while (!open.isEmpty()
                && System.nanoTime() - start < (chosen.isEmpty() ? RESPONSE_TIMEOUT : VOLUNTEER_TIMEOUT).toNanos()) {
            pause();
            SortedMap<String, ConfigReport> reports = store.reports(open);
            List<ConfigMarker> done = open.stream()
                    .filter(call -> selectCanaries(call, reports, count))
                    .toList();
            withdraw(done);
            open.removeAll(done);
        }
        withdraw(open);
        if (chosen.isEmpty()) {
            throw new FailedException("no healthy instance that reads these files responded;"
                    + " if no instances are running, omit --canary");
        }
        List<String> untried =
                changed.stream().filter(file -> !readers.containsKey(file)).toList();
        if (!untried.isEmpty()) {
            out.accept("Not tested, because no healthy reader responded: " + String.join(", ", untried) + ".");
        }
    }

    /** Takes volunteers for a file, preferring existing canaries. Returns whether there are enough. */
    private boolean selectCanaries(ConfigMarker question, Map<String, ConfigReport> reports, int count) {
        reports.entrySet().stream()
                .filter(each -> each.getValue().answers(question)
                        && each.getValue().healthProblem().isEmpty()
                        && each.getValue().state().trial().isEmpty())
                .sorted(Comparator.comparing(each -> !chosen.containsKey(each.getKey())))
                .forEach(each -> {
                    Set<String> ids = readers.computeIfAbsent(question.file(), file -> new TreeSet<>());
                    int slash = each.getKey().lastIndexOf('/');
                    if (ids.size() < count && ids.add(each.getKey().substring(slash + 1))) {
                        chosen.put(
                                each.getKey(),
                                each.getKey().substring(0, slash + 1)
                                        + each.getValue().instance());
                    }
                });
        return readers.getOrDefault(question.file(), Set.of()).size() >= count;
    }

    private RequestOp ask(ConfigMarker marker, ConfigQuestion question) {
        return ConfigState.put(marker.key(), question.encode(), lease.id());
    }

    private void askCanaries(Kind kind, String call) throws InterruptedException {
        store.run(ConfigState.inBatches(readers.entrySet().stream()
                .map(file -> ask(
                        new ConfigMarker(file.getKey(), ConfigMarker.Kind.ASK, call),
                        new ConfigQuestion(kind, List.copyOf(file.getValue()))))
                .toList()));
    }

    private void withdraw(List<ConfigMarker> questions) throws InterruptedException {
        store.run(ConfigState.inBatches(questions.stream()
                .map(marker -> ConfigState.write(marker.key(), Optional.empty()))
                .toList()));
    }

    private static boolean answers(ConfigReport report, String call) {
        return report.questions().stream().anyMatch(key -> key.endsWith(call));
    }

    private Map<String, ConfigReport> reportsOfCanaries() {
        Map<String, ConfigReport> reports = new HashMap<>();
        chosen.keySet().forEach(id -> store.report(id).ifPresent(report -> reports.put(id, report)));
        return reports;
    }

    private Map<String, ConfigReport> checkHealth() throws FailedException {
        Map<String, ConfigReport> reports = reportsOfCanaries();
        for (Map.Entry<String, ConfigReport> each : reports.entrySet()) {
            ConfigReport report = each.getValue();
            if (report.state().trial().equals(token)
                    && !report.state().rejection().isEmpty()) {
                throw new FailedException(chosen.get(each.getKey()) + " rejected the change: "
                        + report.state().rejection());
            }
            if (!report.healthProblem().isEmpty()) {
                throw new FailedException(
                        chosen.get(each.getKey()) + " has become unhealthy: " + report.healthProblem());
            }
        }
        return reports;
    }

    private void requireAlive(Map<String, ConfigReport> reports) throws FailedException {
        Optional<String> missing =
                lagging(reports, report -> report.state().trial().equals(token));
        if (missing.isPresent()) {
            throw new FailedException(missing.get() + " has stopped, or has lost its connection");
        }
    }

    private Optional<String> lagging(Map<String, ConfigReport> reports, Predicate<ConfigReport> condition) {
        return chosen.keySet().stream()
                .filter(id -> !reports.containsKey(id) || !condition.test(reports.get(id)))
                .findFirst()
                .map(chosen::get);
    }

    private void awaitAll(String failureReason, Predicate<ConfigReport> condition)
            throws InterruptedException, FailedException {
        for (long end = System.nanoTime() + RESPONSE_TIMEOUT.toNanos(); ; pause()) {
            Optional<String> late = lagging(checkHealth(), condition);
            if (late.isEmpty()) {
                return;
            }
            if (System.nanoTime() - end > 0) {
                throw new FailedException(late.get() + " " + failureReason);
            }
        }
    }

    /** Ends the trial, and reports whether the canaries are healthy again. */
    private void revert() throws InterruptedException {
        withdraw(readers.keySet().stream()
                .map(file -> new ConfigMarker(file, ConfigMarker.Kind.ASK, token))
                .toList());
        String call = ConfigMarker.newToken();
        askCanaries(Kind.REPORT, call);
        Predicate<ConfigReport> isReverted = report -> answers(report, call)
                && report.state().trial().isEmpty()
                && report.healthProblem().isEmpty();
        long end = System.nanoTime() + RESPONSE_TIMEOUT.toNanos();
        Optional<String> late = lagging(reportsOfCanaries(), isReverted);
        while (late.isPresent() && System.nanoTime() - end < 0) {
            // Keeps waiting even after a signal.
            Thread.sleep(POLL_INTERVAL.toMillis());
            late = lagging(reportsOfCanaries(), isReverted);
        }
        out.accept(
                late.map(name -> "Reverted the change, but " + name + " has not reported healthy; check that instance.")
                        .orElse("Reverted the change; the canaries are healthy with their previous configuration."));
    }

    private void pause() throws InterruptedException, FailedException {
        if (signals.await(POLL_INTERVAL)) {
            throw new FailedException("the command was interrupted");
        }
        if (lease.lost().isDone()) {
            throw new FailedException("the command was disconnected from the cluster for too long");
        }
    }

    @Override
    public void close() {
        lease.close();
    }
}
